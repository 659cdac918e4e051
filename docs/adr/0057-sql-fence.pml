/*
 * A model of ADR 0057 for Spin: the clean-up of the SQL fence. `samples/bin/dev models` checks it.
 *
 * One lock has HOLDERS holders, one after the other, whose tokens are 1, 2, and so on. Each has one transaction, and can
 * pause before any step. It can take its snapshot before it locks the row, and it can use a library of format 1. The
 * clean-up has ROUNDS rounds, and raises a floor to any token, because other locks decide about that.
 *
 * No holder may commit after a later one has, and the current holder must never be refused. The script check-models
 * explains each value of MISTAKE, which plants a fault.
 */
#define CLEAN_UP 255
#define HIGHER(a, b) ((a) >= (b) -> 0 : 1)

/* The committed rows. A token of 0 means that the row of the lock is missing. */
byte row, floor[2];

/* The locks of the open transactions. */
byte rowOwner, floorReaders[2];
bool floorIsWritten[2];

bool acceptsFormat1 = true;
byte current, committed;

active proctype Operator() {
  /* Dialect.upgradeTable, which waits for the open transactions */
  d_step { rowOwner == 0 -> acceptsFormat1 = false }
}

active [HOLDERS] proctype Holder() {
  byte token, seen[2], read = 2;
  bool isFormat1, hasSnapshot, mayPass, confirmed;

  d_step { current++; token = current }
  if
  :: isFormat1 = true
  :: d_step { hasSnapshot = true; seen[0] = floor[0]; seen[1] = floor[1] }
  :: skip
  fi;
#if MISTAKE == 5
  confirmed = token == current;
#endif
  /* FenceTable.lock */
  d_step { rowOwner == 0 && (!isFormat1 || acceptsFormat1) -> rowOwner = token }
  /* TokenCheck.pass */
  d_step {
    if
    :: !hasSnapshot -> seen[0] = floor[0]; seen[1] = floor[1]
    :: else
    fi;
    mayPass = row <= token
  }
  if
  :: row == 0 && !isFormat1 && MISTAKE != 1 ->
    d_step {
      read = HIGHER(seen[0], seen[1]);
      mayPass = token >= seen[read];
      if
      /* Floors.latest */
      :: mayPass && hasSnapshot && MISTAKE != 2 && !floorIsWritten[read] ->
        floorReaders[read]++; mayPass = token >= floor[read]
      :: mayPass && hasSnapshot && MISTAKE != 2 && floorIsWritten[read] -> mayPass = false; read = 2
      :: else -> read = 2
      fi
    }
    /* Grant.confirmHeld */
    mayPass = mayPass || confirmed || token == current
  :: else
  fi;
  d_step {
    assert(mayPass || token < current);
    if
    :: mayPass -> assert(token > committed); committed = token; row = token
    :: else
    fi;
    if
    :: read < 2 -> floorReaders[read]--
    :: else
    fi;
    rowOwner = 0
  }
}

/* CleanUp.run */
active proctype CleanUp() {
  byte round, lower, limit, other, next;
  bool raises, deletes;

  do
  :: round < ROUNDS && (!acceptsFormat1 || MISTAKE == 4) ->
    d_step { round++; lower = 1 - HIGHER(floor[0], floor[1]); limit = floor[lower]; other = floor[1 - lower] }
    atomic {
      raises = floorReaders[lower] == 0;
      floorIsWritten[lower] = raises;
      select (next : 0 .. HOLDERS);
      next = (next > other -> next : other);
      limit = (raises -> (MISTAKE == 3 -> next : other) : limit)
    }
    d_step {
      deletes = rowOwner == 0 && row != 0 && row <= limit;
      rowOwner = (deletes -> CLEAN_UP : rowOwner)
    }
    d_step {
      floor[lower] = (raises -> next : floor[lower]);
      floorIsWritten[lower] = false;
      row = (deletes -> 0 : row);
      rowOwner = (deletes -> 0 : rowOwner)
    }
  od
}
