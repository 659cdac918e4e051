package io.quorate.recipes.config;

import io.quorate.client.QuorateException;

/** An encrypted value is damaged, or none of the keys fits. The message contains no secret. */
public final class DecryptionException extends QuorateException {
  DecryptionException(String reason) {
    super("Cannot decrypt a secret. " + reason, null);
  }
}
