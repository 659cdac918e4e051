package io.quorate.recipes.docs;

/**
 * The machine of one waiter.
 *
 * <pre>
 * State     Event                  Next state  Effect
 * WAITING   the znode may differ   READING     READ
 * READING   the znode may differ   OUTDATED
 *           it is closed           WAITING
 *           it is open             PASSED      PASS
 * OUTDATED  it is closed           READING     READ
 *           it is open             PASSED      PASS
 * </pre>
 */
final class GateMachine {
  enum State {
    WAITING,
    READING,
    OUTDATED,
    PASSED
  }

  enum Effect {
    NONE,
    READ,
    PASS
  }

  private State state = State.WAITING;

  synchronized Effect onChange() {
    return switch (state) {
      case WAITING -> enter(State.READING, Effect.READ);
      case READING -> enter(State.OUTDATED, Effect.NONE);
      case OUTDATED, PASSED -> Effect.NONE;
    };
  }

  synchronized Effect onRead(boolean isClosed) {
    if (!isClosed) {
      return enter(State.PASSED, Effect.PASS);
    }
    return state == State.OUTDATED
        ? enter(State.READING, Effect.READ)
        : enter(State.WAITING, Effect.NONE);
  }

  private Effect enter(State next, Effect effect) {
    state = next;
    return effect;
  }
}
