package io.quorate.data.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Identity;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One topic of attachments. An attachment is a hidden znode about another znode, its subject.
 *
 * <p>Its path is {@code AREA/PERMISSION/TOPIC/SUBJECT/.quorate-NAME}. It has the permissions of its
 * subject, or of the nearest ancestor of a missing subject. The servers create and delete the
 * folders. They put the identity of the author before the data, see {@link Signed}.
 *
 * <p>Subjects are absolute paths. The paths of this class are the same in every namespace.
 *
 * @param topic any name of a znode
 */
public record Attachments(Permission permission, String topic) {
  /** The znode above all attachments. Listings and watches above it leave it out. */
  public static final String AREA = "/zookeeper/" + ZnodePath.HIDDEN_PREFIX + "attachments";

  /** The largest size of the line that the servers put before the data, in bytes. */
  public static final int SIGNATURE_BYTES_MAX = 3 * Identity.AUTHOR_CHARS_MAX + 1;

  /** Begins the paths of {@link Permission#usageOf}. */
  public static final String USAGE = AREA + "/usage/";

  private static final String ENTRY = "/" + ZnodePath.HIDDEN_PREFIX;

  /** The permission on the subject that an attachment needs. */
  public enum Permission {
    /** The attachment must be ephemeral. Only its session can change or delete it. */
    READ(16 << 10, 16 << 20),

    /** Every client that could replace the data of the subject can delete the attachment. */
    WRITE(DataLimits.DATA_BYTES_MAX, 16 << 20),

    /** The attachment is a rule for the whole subtree. Every client can read it, to obey it. */
    ADMIN(4 << 10, 4 << 20);

    private final String root = AREA + "/" + name().toLowerCase(Locale.ROOT);
    private final int dataBytesMax;
    private final int roomBytes;

    Permission(int dataBytesMax, int roomBytes) {
      this.dataBytesMax = dataBytesMax;
      this.roomBytes = roomBytes;
    }

    /** Returns the largest data of an attachment, in bytes. */
    public int dataBytesMax() {
      return dataBytesMax;
    }

    /** Returns the memory that each identity has for such attachments, in bytes. */
    public int roomBytes() {
      return roomBytes;
    }

    /**
     * Returns the path at which a get shows how many bytes of this room an identity uses. Only that
     * identity and admins may read it.
     */
    public String usageOf(String author) {
      return USAGE
          + name().toLowerCase(Locale.ROOT)
          + "/"
          + HexFormat.of().formatHex(author.getBytes(UTF_8));
    }

    /** Returns the permission that a path names; null if it names none. */
    public static @Nullable Permission of(String path) {
      if (contains(path)) {
        for (Permission each : values()) {
          if (ZnodePath.isInSubtree(path, each.root)) {
            return each;
          }
        }
      }
      return null;
    }
  }

  /**
   * The content of an attachment. The servers store the author, a line feed and the data.
   *
   * @param author the identity that wrote it, see {@link Attachments#authorOf}
   * @param data as the author sent it. The line feed is missing if it is null
   */
  public record Signed(String author, byte @Nullable [] data) {
    /** Splits the stored data of an attachment. A folder has no author and no data. */
    public static Signed of(byte @Nullable [] stored) {
      if (stored == null) {
        return new Signed("", null);
      }
      String author = readAuthor(ByteBuffer.wrap(stored));
      int end = author.getBytes(UTF_8).length;
      return new Signed(
          author, end >= stored.length ? null : Arrays.copyOfRange(stored, end + 1, stored.length));
    }

    /** Reads the author, and moves the position to the data. */
    public static String readAuthor(ByteBuffer stored) {
      ByteBuffer line = stored.slice();
      int length = 0;
      while (stored.hasRemaining() && stored.get() != '\n') {
        length++;
      }
      byte[] author = new byte[length];
      line.get(author);
      return new String(author, UTF_8);
    }

    /** Returns the data that the servers store. */
    public byte[] encode() {
      byte[] line = author.getBytes(UTF_8);
      return data == null
          ? line
          : ByteBuffer.allocate(line.length + 1 + data.length)
              .put(line)
              .put((byte) '\n')
              .put(data)
              .array();
    }
  }

  /** Returns the folder of a subject. It has the attachments, and the folders of child subjects. */
  public String folder(String subject) {
    return absolute(permission.root + "/" + topic, subject);
  }

  /** Returns the path of an attachment. The name distinguishes those of one subject. */
  public String entry(String subject, String name) {
    return folder(subject) + ENTRY + name;
  }

  /** Returns whether a path is an attachment or a folder of this topic. */
  public boolean has(String path) {
    return contains(path) && ZnodePath.isInSubtree(path, folder(ZnodePath.ROOT));
  }

  /**
   * Returns the one identity to which the servers charge the attachments of a client. It is the
   * login, otherwise the certificate, otherwise the address. Every client can invent a digest.
   */
  public static String authorOf(List<Identity> identities) {
    String text =
        Stream.of(Identity.USER, Identity.SASL, Identity.X509, Identity.SUPER, Identity.IP)
            .flatMap(scheme -> identities.stream().filter(each -> each.scheme().equals(scheme)))
            .findFirst()
            .orElse(Identity.ANYONE)
            .text();
    return text.substring(0, Math.min(text.length(), Identity.AUTHOR_CHARS_MAX)).replace('\n', ' ');
  }

  /** Returns the absolute form of a path in a namespace, which may be the root. */
  public static String absolute(String namespace, String path) {
    return ZnodePath.pathOf(namespace, path.substring(1));
  }

  /** Returns whether a path is {@link #AREA} or below it. */
  public static boolean contains(String path) {
    return ZnodePath.isInSubtree(path, AREA);
  }

  /** Returns whether a path names an attachment instead of a folder. */
  public static boolean isEntry(String path) {
    int name = path.lastIndexOf('/');
    return Permission.of(path) != null && path.startsWith(ENTRY, name) && name >= endOfTopic(path);
  }

  /** Returns the name that {@link #entry} got. */
  public static String nameOf(String entry) {
    return entry.substring(entry.lastIndexOf('/') + ENTRY.length());
  }

  /** Returns the subject of an attachment or a folder. Any other path is its own subject. */
  public static String subjectOf(String path) {
    if (!contains(path)) {
      return path;
    }
    String subject = (isEntry(path) ? ZnodePath.parent(path) : path).substring(endOfTopic(path));
    return subject.isEmpty() ? ZnodePath.ROOT : subject;
  }

  private static int endOfTopic(String path) {
    int topic = path.indexOf('/', AREA.length() + 1);
    int end = topic < 0 ? -1 : path.indexOf('/', topic + 1);
    return end < 0 ? path.length() : end;
  }
}
