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
            doc =
                "Address of the console and of the HTTP endpoints. The console, metrics and"
                    + " status need the role viewer.")
        String bind,
    @Setting(
            name = "admin.port",
            value = "9181",
            min = "off",
            max = "65535",
            doc =
                "Port of the console and of /live, /ready, /metrics, /status and /backup; 0 for any"
                    + " free port.")
        int port,
    @Setting(
            name = "admin.ready.file",
            doc =
                "File for health checks without a network connection. Every second, the server"
                    + " writes a line such as Mode: leader to it, or the reason why it is not"
                    + " ready.")
        @Nullable Path readyFile) {

  /** Whether there is an admin port. */
  public boolean isOn() {
    return port >= 0;
  }
}
