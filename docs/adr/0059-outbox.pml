/*
 * A model of ADR 0059 for Spin: the outbox. `samples/bin/dev models` checks it.
 *
 * ROWS transactions insert one row each, and commit or roll back in any order. A row gets the lowest sequence number
 * above those in the table, as in SQLite. RELAYS relays have ROUNDS rounds each. A relay can pause before any step, and
 * give a round up after any step. It can read an older state from a follower. Its clock can stop, so that it still
 * believes that it is the only relay. An operator can delete the state once, while the table has no row of its batch.
 *
 * A row must be put only after its commit, at most once, and after each row that had committed before its insert. It
 * must not be deleted before it is put. The script check-models explains each value of MISTAKE, which plants a fault.
 * A set of rows is a bit mask.
 */
#define HAS(set, i) (((set) >> (i)) & 1)
#define EACH(i) for (i : 0 .. ROWS - 1)
#define VISIBLE ((table | (MISTAKE == 7 -> open : 0)) & ~doomed)

/* The database */
byte open, table, committed, sequence[ROWS], earlier[ROWS];

/* The servers: the rows that were put, and the state of the relays with its predecessor */
byte put, czxid, version, batch, oldCzxid, oldVersion, oldBatch;

hidden byte i, j, first;

active [ROWS] proctype Producer() {
  /* OutboxTable.insert */
  d_step {
    j = 0;
    EACH(i) { j = (HAS(open | table, i) && sequence[i] > j -> sequence[i] : j) }
    sequence[_pid] = j + 1; earlier[_pid] = committed; open = open | 1 << _pid
  }
  if
  :: d_step { open = open & ~(1 << _pid); table = table | 1 << _pid; committed = committed | 1 << _pid }
  :: d_step { open = open & ~(1 << _pid) }
  fi
}

active proctype Operator() {
  d_step { (table & batch) == 0 -> czxid++; version = 0; batch = 0 }
}

/* Chooses the rows of the table that the state names. */
inline match() {
  doomed = 0;
  EACH(i) {
    EACH(j) {
      if
      :: HAS(table, i) && HAS(seenBatch, j) &&
          (i == j || (MISTAKE == 4 && sequence[i] <= sequence[j]) || (MISTAKE == 6 && sequence[i] == sequence[j])) ->
        doomed = doomed | 1 << i
      :: else
      fi
    }
  }
  skip
}

/* OutboxTable.next: the first rows in the order of their sequence numbers */
inline next(limit) {
  rows = 0;
  EACH(i) {
    first = 0;
    EACH(j) { first = first + (HAS(VISIBLE, j) && sequence[j] < sequence[i]) }
    rows = rows | (HAS(VISIBLE, i) && (MISTAKE == 9 -> first >= limit - 1 : first < limit)) << i
  }
  skip
}

/* Relay.round */
active [RELAYS] proctype Relay() {
  byte round, seenCzxid, seenVersion, seenBatch, doomed, rows;
  bool believesElected;

again:
  atomic { seenCzxid = 0; seenVersion = 0; seenBatch = 0; doomed = 0; rows = 0; round < ROUNDS -> round++ }
#if MISTAKE == 5
  believesElected = true; /* It has won an election, and its lease seems to last. */
#elif MISTAKE == 2
  d_step { doomed = batch; next(1); doomed = 0 }
#endif
  if
  :: d_step { seenCzxid = czxid; seenVersion = version; seenBatch = batch }
  :: d_step { MISTAKE != 5 -> seenCzxid = oldCzxid; seenVersion = oldVersion; seenBatch = oldBatch }
  fi;
  /* OutboxTable.delete */
  d_step { match() }
#if MISTAKE != 2
  if
  :: d_step { next(1) }
  :: d_step { next(2) }
  fi;
#endif
  if
  :: d_step { assert((doomed & ~put) == 0); table = table & ~doomed }
  :: MISTAKE == 3
  :: goto again
  fi;
  /* QueueCore.put. A relay that does not learn the outcome begins its next round, like any other. */
  if
  :: d_step {
      rows != 0 && (believesElected || ((MISTAKE == 8 || seenCzxid == czxid) && (MISTAKE == 1 || seenVersion == version))) ->
      assert((rows & put) == 0 && (rows & ~committed) == 0);
      put = put | rows;
      EACH(i) { assert(!HAS(rows, i) || (earlier[i] & ~put) == 0) }
      oldCzxid = czxid; oldVersion = version; oldBatch = batch;
      version++; batch = rows
    }
  :: skip
  fi;
  goto again
}
