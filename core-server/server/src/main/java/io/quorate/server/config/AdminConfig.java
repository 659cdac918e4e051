package io.quorate.server.config;

import io.quorate.server.config.Setting.Form;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The HTTP port for health, metrics and status. */
public record AdminConfig(
    @Setting(
            name = "admin.bind",
            form = Form.HOST,
            value = "127.0.0.1",
            doc = "Listen address of admin.port.")
        String bind,
    @Setting(
            name = "admin.port",
            value = "9181",
            min = "off",
            max = "65535",
            doc =
                "Port for the console, /live, /ready, /metrics, /status and /backup; 0 for any free"
                    + " port.")
        int port,
    @Setting(
            name = "admin.ready.file",
            doc =
                "File for health checks. Every second, the server writes its role there, or why it"
                    + " is not ready.")
        @Nullable Path readyFile) {

  /** Whether there is an admin port. */
  public boolean isOn() {
    return port >= 0;
  }
}
