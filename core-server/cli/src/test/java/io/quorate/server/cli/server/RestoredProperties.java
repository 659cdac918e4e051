package io.quorate.server.cli.server;

import java.util.Properties;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Restores the system properties after a test class. A real ZooKeeper in this JVM sets some, and
 * {@code quorate server --zoo-cfg} would read them in a later test.
 */
final class RestoredProperties implements BeforeAllCallback, AfterAllCallback {
  private final Properties before = new Properties();

  @Override
  public void beforeAll(ExtensionContext context) {
    before.putAll(System.getProperties());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    System.getProperties().keySet().retainAll(before.keySet());
    System.getProperties().putAll(before);
  }
}
