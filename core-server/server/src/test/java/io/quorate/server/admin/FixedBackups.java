package io.quorate.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Identity;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Sends the same bytes to each client. */
class FixedBackups implements BackupSource {
  @Override
  public void write(List<Identity> client, OutputStream out) throws IOException {
    out.write("the state".getBytes(UTF_8));
  }

  @Override
  public boolean saved() {
    return true;
  }

  @Override
  public void denied(List<Identity> client) {}
}
