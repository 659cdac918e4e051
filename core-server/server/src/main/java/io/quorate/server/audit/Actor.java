package io.quorate.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Identity;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The client behind an entry of the journal. It contains no password and no hash of one.
 *
 * @param sessionId 0 if there is no session
 * @param clientName empty if it is unknown
 * @param address IP address; empty if it is unknown
 * @param identities as {@code scheme:id}, with at most four of the scheme {@code digest}
 */
public record Actor(long sessionId, String clientName, String address, List<String> identities) {
  /** The servers themselves. */
  static final Actor ENSEMBLE = new Actor(0, "", "", List.of());

  // A client can invent hundreds of long digest identities, which would fill the journal.
  private static final int DIGESTS_MAX = 4;
  private static final int DIGEST_CHARS_MAX = 64;

  /** Describes the client that has these identities. */
  public static Actor of(long sessionId, String clientName, List<Identity> identities) {
    String address = "";
    List<String> names = new ArrayList<>();
    int digests = 0;
    for (Identity identity : identities) {
      if (identity.scheme().equals(Identity.IP)) {
        address = identity.id();
      } else if (identity.scheme().equals(Identity.DIGEST)) {
        if (digests++ < DIGESTS_MAX) {
          names.add(digestName(identity));
        }
      } else {
        names.add(identity.toString());
      }
    }
    return new Actor(sessionId, clientName, address, names);
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter(64).putLong(sessionId).putString(clientName).putString(address);
    return out.putList(identities, out::putString).toBytes();
  }

  static Actor decode(ByteReader in) {
    return new Actor(
        in.readLong(), in.readString(), in.readString(), in.readList(1, ByteReader::readString));
  }

  private static String digestName(Identity identity) {
    String name = identity.id().split(":", 2)[0];
    // A credential without a colon is its own name, and may be a password.
    boolean isCredential = Identity.digest(name.getBytes(UTF_8)).equals(identity);
    return "digest:"
        + (isCredential ? "?" : name.substring(0, Math.min(name.length(), DIGEST_CHARS_MAX)));
  }
}
