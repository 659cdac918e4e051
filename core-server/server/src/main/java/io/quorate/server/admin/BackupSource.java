package io.quorate.server.admin;

import io.quorate.data.Identity;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** The content of the page {@code /backup}. */
public interface BackupSource {
  /**
   * Writes a backup for a client with the role operator. Blocks; called for one client at a time.
   *
   * @throws IOException if that fails. The client gets the message if nothing was written yet.
   */
  void write(List<Identity> client, OutputStream out) throws IOException;

  /**
   * Records that the client has stored the last backup. Blocks.
   *
   * @return false if this server has sent no backup
   * @throws IOException if the record cannot be written
   */
  boolean saved() throws IOException;

  /** A client without the role has asked for a backup. Must not block. */
  void denied(List<Identity> client);
}
