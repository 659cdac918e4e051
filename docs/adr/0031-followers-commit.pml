/*
 * A model of ADR 0031 for Spin: followers commit by themselves. `samples/bin/dev models` checks it.
 *
 * A message is a variable that only grows. Any server can act on it at any later time, or never. That covers loss, delay
 * and reordering. A log holds only durable entries, so a crash looks like a pause. The model assumes one leader per
 * epoch, as Zab guarantees. It omits membership entries, so a server that loses its disk never votes again. It also
 * omits damaged entries and answers during a synchronization, which LeaderQuorum.hasReported excludes.
 *
 * The script check-models sets the bounds: VOTERS, EPOCHS, WRITES, FAULTS (lost disks and links) and QUESTIONS (0 or 1
 * read or ping). It also explains each value of MISTAKE, which plants a fault.
 */
#if EPOCHS > 3 || WRITES > 3
#error Expected at most 3 epochs and 3 writes.
#endif
#define MAJORITY (VOTERS / 2 + 1)
#define ZXID(e, counter) (4 * (e) + (counter))
#define EPOCH(zxid) ((zxid) / 4)
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define BIT(s) (1 << (s))

/* A log is named by its last entry. Each epoch begins with its record, ZXID(e, 0). */
typedef Server { byte promised = 1, log = ZXID(1, 0); bool streams = true, wiped }
typedef Epoch {
  byte leader, votes;
  byte base, end;        /* the entry before its record, and its last entry; 0 until the election is won */
  byte acks[VOTERS];     /* Ack and PeerAck */
  byte leaderAck;        /* the durable zxid in the newest LeaderAck */
  byte named[VOTERS];    /* for each voter, the zxid of the newest LeaderAck that names it (countedForZxid) */
  byte committed         /* at the leader */
}
Server server[VOTERS];
Epoch epoch[EPOCHS + 1];
byte newest = 1, writes, faults;

/* One read or ping. Its answer must include `required`, the newest commit before it arrived. */
byte askedIn, required, answer, ackAtArrival, answered;
hidden byte e, i, j, n, z, best, stored[VOTERS];

#define ME server[s]
#define MINE epoch[ME.promised]
#define LEADS (ME.streams && MINE.leader == s && !ME.wiped)
#define COUNTS(it) (!it.wiped || MISTAKE == 1)

/* Sets z to the newest entry of a log that is not after a limit. */
inline floor(last, limit) {
  z = last;
  do :: EPOCH(z) > EPOCH(limit) -> z = epoch[EPOCH(z)].base :: else -> break od;
  z = MIN(z, limit)
}

/* Majority.reachedBy: sets best to the newest entry that so many voters have reached. */
inline reachedBy(count) {
  best = 0;
  for (j : 0 .. VOTERS - 1) {
    n = 0;
    for (i : 0 .. VOTERS - 1) { n = n + (stored[i] >= stored[j]) }
    best = (n >= count -> MAX(best, stored[j]) : best)
  }
}

/* FollowerQuorum.committedZxid: sets best to the newest entry that any server can have committed in an epoch. */
inline committedIn(it) {
  for (i : 0 .. VOTERS - 1) { stored[i] = MIN(it.acks[i], it.named[i]) }
  reachedBy(MAJORITY - 1 - (MISTAKE == 2));
  best = MAX(it.committed, best)
}

/* Leader.advanceCommit, LeaderQuorum.durableZxid. The voters are bits. */
inline commitAtLeader(voters) {
  for (i : 0 .. VOTERS - 1) { stored[i] = (voters & BIT(i) -> MINE.acks[i] : 0) }
  reachedBy(MAJORITY);
  MINE.committed = (best >= ZXID(ME.promised, 0) -> MAX(MINE.committed, best) : MINE.committed)
}

/* Follower.acknowledge, FollowerQuorum.acknowledge */
inline store(zxid) { ME.log = zxid; MINE.acks[s] = (COUNTS(ME) -> ME.log : MINE.acks[s]) }

/* Voter.onLeader, SyncPlan.choose, Follower.truncate */
inline follow(to) {
  d_step {
    to <= EPOCHS && epoch[to].end && epoch[to].leader != s && (to > ME.promised || to == ME.promised && !ME.streams);
    ME.promised = to; ME.streams = true;
    do
    :: floor(MINE.end, ME.log);
       if :: z == ME.log -> break :: else -> best = z; floor(ME.log, best); ME.log = z fi
    od;
    store(ME.log)
  }
}

/* Leader.confirm */
inline ask(isPing) {
  d_step {
    QUESTIONS && !askedIn && LEADS && MINE.committed;
    for (e : 1 .. EPOCHS) { committedIn(epoch[e]); required = MAX(required, best) }
    askedIn = ME.promised; ackAtArrival = (isPing -> MINE.leaderAck : 0);
    answer = (isPing || MISTAKE == 3 -> MINE.committed : MAX(MINE.committed, MINE.leaderAck))
  }
}

proctype Voter(byte s) {
  do
  /* Leader.propose */
  :: d_step { LEADS && MINE.committed && writes < WRITES -> writes++; MINE.end++ }
  /* Follower.onAppend, Role.onDurable: the next entry reaches the disk of a follower or of the leader. */
  :: d_step {
       ME.streams && ME.log != MINE.end -> z = MINE.end;
       do
       :: best = (z % 4 -> z - 1 : epoch[EPOCH(z)].base);
          if :: best == ME.log -> break :: else -> z = best fi
       od;
       store(z)
     }
  /* Leader.onAck: the leader commits the entries that a majority has stored. */
  :: d_step { LEADS && MINE.committed != MINE.end -> commitAtLeader(255) }
  /* Leader.acknowledge, LeaderQuorum.countedFollowers. Without a ping, naming more voters only allows more commits. */
  :: d_step {
       LEADS && ME.log > MAX(MINE.leaderAck, MINE.committed) && MINE.committed;
       for (i : 0 .. VOTERS - 1) {
         n = !QUESTIONS || server[i].streams && server[i].promised == ME.promised && COUNTS(server[i]);
         MINE.named[i] = (n && i != s -> ME.log : MINE.named[i])
       }
       MINE.leaderAck = ME.log
     }

  /* Looking.stand: a server becomes a candidate. Those that never were one are symmetric, so only the first tries. */
  :: d_step {
       newest < EPOCHS && s <= newest && !ME.wiped;
       newest++; ME.promised = newest; ME.streams = false; MINE.leader = s; MINE.votes = 1
     }
  /* Voter.onVoteRequest */
  :: d_step {
       ME.promised < newest && !epoch[newest].end && !ME.wiped && server[epoch[newest].leader].log >= ME.log;
       ME.promised = newest; ME.streams = false; MINE.votes++
     }
  /* Leader.begin */
  :: d_step {
       MINE.leader == s && MINE.votes >= MAJORITY;
       MINE.votes = 0; MINE.base = ME.log; MINE.end = ZXID(ME.promised, 0); ME.streams = true
     }
  :: follow(1) :: follow(2) :: follow(3)
  /* A new disk has neither the entries nor the promise. */
  :: d_step {
       faults < FAULTS && s <= EPOCHS && !ME.wiped;
       faults++; ME.wiped = true; ME.streams = false; ME.promised = 1; ME.log = ZXID(1, 0)
     }
  /* Follower.onPeerDown */
  :: d_step { QUESTIONS && faults < FAULTS && s <= EPOCHS && ME.streams && !LEADS -> faults++; ME.streams = false }

  :: ask(false) :: ask(true)
  /* Follower.acknowledge, in a round that began after the question */
  :: d_step { askedIn == ME.promised && ME.streams && !ME.wiped -> answered = answered | BIT(s) }
  /* Leader.confirmRounds, LeaderQuorum.knowsCommitsBefore. The rule: an answer includes each earlier commit. */
  :: d_step {
       askedIn == ME.promised && LEADS && (answered & BIT(s)) -> commitAtLeader(answered);
       n = 0; z = true;
       for (i : 0 .. VOTERS - 1) {
         n = n + ((answered & BIT(i)) != 0);
         z = z && (answered & BIT(i) || MINE.named[i] <= MINE.committed)
       }
       z = n >= MAJORITY && (ackAtArrival <= MINE.committed || z || MISTAKE == 4);
       assert(!z || MAX(answer, MIN(ackAtArrival, MINE.committed)) >= required)
     }
  od
}

/* Server 0 leads the first epoch, and all servers have its record. */
init {
  byte s;
  atomic {
    epoch[1].end = ZXID(1, 0); epoch[1].committed = ZXID(1, 0);
    for (s : 0 .. VOTERS - 1) { run Voter(s) }
  }
  /* The rule: each later leader has every entry that any server has committed. */
  do
  :: d_step {
       for (e : 1 .. newest - 1) {
         committedIn(epoch[e]);
         for (i : e + 1 .. newest) { floor(epoch[i].base, best); assert(!epoch[i].end || z == best) }
       }
       skip
     }
  od
}
