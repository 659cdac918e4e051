package io.quorate.recipes.discovery;

import io.quorate.client.QuorateException;

/** No instance of a service can be picked, or none has the wanted id. The message says why. */
public final class NoInstanceException extends QuorateException {
  NoInstanceException(String message) {
    super(message);
  }

  NoInstanceException(String service, String why) {
    super("no instance of service " + service + " to pick: " + why);
  }
}
