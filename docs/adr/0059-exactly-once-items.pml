/*
 * A model of ADR 0059 for Spin: the table quorate_done. `samples/bin/dev models` checks it.
 *
 * One item has DELIVERIES deliveries, whose tokens are 1, 2, and so on. A consumer can pause or die before any step. Its
 * clock can stop, so that it still believes that it holds the item. The servers can take the item away at any time, and
 * the database can end any open transaction. The item can become a dead letter, which an operator retries or deletes.
 *
 * The work must never commit twice, and must have committed when the item is acknowledged. The script check-models
 * explains each value of MISTAKE, which plants a fault.
 */
mtype = { unborn, waiting, held, dead, finished };

/* The servers. A follower can show any earlier state. */
mtype item = unborn;
byte holder, deliveries;

/* The database: the committed row, the transaction that has locked its key, and the commits of the work. */
bool row;
byte rowOwner, effects;

active proctype Servers() {
  item = waiting;
  do
  :: d_step { item == held -> item = waiting; holder = 0 }
  :: d_step { item == held -> item = dead; holder = 0 }
  :: d_step { item == dead -> item = waiting }
  :: d_step { item == dead -> item = finished }
  od
}

/* IdleLimit, or a lost connection */
active proctype Database() {
  do
  :: d_step { rowOwner != 0 -> rowOwner = 0 }
  od
}

active [DELIVERIES] proctype Consumer() {
  byte token;
  bool clockHasStopped, isNew, confirmed, mayAck;

  /* The consumers are alike, so they take their turns in order. */
  d_step { item == waiting && deliveries == _pid - 2 -> item = held; deliveries++; token = deliveries; holder = token }
  if
  :: clockHasStopped = true
  :: skip
  fi;
#if MISTAKE == 2
  confirmed = holder == token;
#endif
  /* DoneTable.enter */
  d_step { rowOwner == 0 -> rowOwner = token; isNew = !row }
  /* Grant.confirmHeld, which also fails if no server answers */
#if MISTAKE == 1
  confirmed = true;
#elif MISTAKE == 3
  confirmed = holder == token || clockHasStopped;
#elif MISTAKE != 2
  if
  :: confirmed = holder == token
  :: skip
  fi;
#endif
  if
  /* Passage.verify and the commit, whose answer can be lost */
  :: d_step {
      confirmed && rowOwner == token && (holder == token || clockHasStopped) ->
      effects = effects + isNew; assert(effects <= 1); row = true; rowOwner = 0
    }
    if
    :: mayAck = true
    :: skip
    fi
  /* AlreadyCommittedException */
  :: d_step { confirmed && !isNew -> mayAck = true; rowOwner = (rowOwner == token -> 0 : rowOwner) }
  /* The owner of the transaction ignores the refusal and commits. DoneTable.withdraw has deleted the new row. */
  :: d_step { !confirmed && rowOwner == token -> row = row || MISTAKE == 7; rowOwner = 0 }
  /* The work fails. */
  :: d_step { rowOwner = (rowOwner == token -> 0 : rowOwner) }
  fi;
#if MISTAKE == 4
  d_step { mayAck && rowOwner == 0 -> row = false }
#endif
  d_step { mayAck && holder == token -> assert(effects == 1); item = finished; holder = 0 }
  /* DoneCleanUp.deleteAcknowledged */
  d_step { rowOwner == 0 -> row = false }
}

/* DoneCleanUp.sweep */
active proctype Sweep() {
  bool isFinished;

  do
  :: row ->
    if
    :: isFinished = item == finished || (MISTAKE == 5 && item == dead)
    :: MISTAKE == 6 -> isFinished = true /* The follower does not have the put yet. */
    fi;
    d_step { rowOwner == 0 -> row = row && !isFinished; isFinished = false }
  od
}
