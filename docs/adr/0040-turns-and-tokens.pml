/*
 * A model of ADR 0040 for Spin: turns reserve tokens. `samples/bin/dev models` checks it.
 *
 * The model tracks one lock request, OWN. Its tokens range from its czxid up to, but excluding, `limit`. The first
 * token of every other request is its czxid. So tokens grow if `limit` never exceeds the czxid of a later holder.
 *
 * Any request can be deleted at any time, with all its znodes. The client reads from a server that lags, but never goes
 * back in time. It lists the queue in one page.
 *
 * The script check-models sets the bounds: REQUESTS, WRITES that change nothing, and SUCCESSORS_READ. It also explains
 * each value of MISTAKE, which plants a fault.
 */
#define OWN 1
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define NONE 255

/* The requests in the order of the queue. A zxid of 0 means "not yet". */
typedef Request { byte czxid, deleted; bool wasFirst }
Request request[REQUESTS];
byte zxid, created, writes;
byte limit;
hidden byte i, ahead;

#define EXISTS(r, at) (request[r].czxid && request[r].czxid <= at && !(request[r].deleted && request[r].deleted <= at))

/* LockQueue.blockerOf: the first request holds the lock. */
inline grant() {
  ahead = 0;
  for (i : 0 .. REQUESTS - 1) {
    request[i].wasFirst = request[i].wasFirst || (EXISTS(i, zxid) && !ahead);
    ahead = ahead || EXISTS(i, zxid)
  }
  skip /* Spin allows no loop at the end of a d_step */
}

active proctype Servers() {
  byte r;
  do
  /* AcquireRequest.enqueue */
  :: d_step { created < REQUESTS -> zxid++; request[created].czxid = zxid; created++; grant() }
  /* A release, a timeout, the end of a session or an operator */
  :: atomic {
       select (r : 0 .. REQUESTS - 1);
       d_step { if :: EXISTS(r, zxid) -> zxid++; request[r].deleted = zxid; grant() :: else fi; r = 0 }
     }
  /* The rule */
  :: d_step {
       request[OWN].wasFirst;
       for (i : OWN + 1 .. REQUESTS - 1) { assert(!request[i].wasFirst || limit <= request[i].czxid) }
       skip
     }
  od
}

/* The next read sees the state at `view`. */
inline read() { do :: view < zxid -> view++ :: break od }

active proctype Tokens() {
  byte seen, view, listed, later, first, r;
  /* Tokens.of */
  atomic { request[OWN].czxid -> limit = request[OWN].czxid + 1 }
  do
  /* Tokens.reserve. The client may have any number of writes answered before it reads. */
  :: d_step { writes < WRITES -> writes++; zxid++; seen = zxid; view = zxid }
  /* TokenRange.in: it lists the queue, and then reads the first successors one by one. */
  :: atomic { seen -> read(); listed = view; first = NONE; r = OWN + 1 }
     do
     :: atomic {
          r < REQUESTS;
          if
          :: EXISTS(r, listed) && later < SUCCESSORS_READ ->
             read(); first = (EXISTS(r, view) -> MIN(first, request[r].czxid) : first)
          :: else
          fi;
          later = later + EXISTS(r, listed); r++
        }
     :: r == REQUESTS -> break
     od;
     /* TokenRange.read, Tokens.count */
     atomic {
       read();
       if
       :: EXISTS(OWN, listed) &&
          (first != NONE || later <= SUCCESSORS_READ || MISTAKE == 1) &&
          (EXISTS(OWN, view) || MISTAKE == 2) ->
          first = MIN(first, (MISTAKE == 3 -> view : seen) + 1);
          limit = (first > limit -> first : limit)
       :: else
       fi;
       seen = 0; listed = 0; later = 0; first = 0; r = 0
     }
  od
}
