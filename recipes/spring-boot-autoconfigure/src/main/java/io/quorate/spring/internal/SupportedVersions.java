package io.quorate.spring.internal;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.context.ApplicationListener;

/**
 * Refuses to start on a Spring Boot that is too old. It would silently ignore the starter's
 * conditions, and with them {@code quorate.enabled=false}.
 */
public final class SupportedVersions implements ApplicationListener<ApplicationStartingEvent> {
  /** Called by Spring Boot. */
  public SupportedVersions() {}

  /** Precedes the configuration import. */
  @Override
  public void onApplicationEvent(ApplicationStartingEvent event) {
    require();
  }

  /**
   * Checks the version. The auto-configurations call this too, because a context can lack a {@code
   * SpringApplication}.
   *
   * @throws IllegalStateException if Spring Boot is older than 3.5
   */
  public static void require() {
    String version = SpringBootVersion.getVersion();
    if (version.matches("([12]|3\\.[0-4])\\..*")) {
      throw new IllegalStateException(
          "Quorate's starter needs Spring Boot 3.5 or newer, but found %s. Upgrade Spring Boot, or use quorate-all without the starter."
              .formatted(version));
    }
  }
}
