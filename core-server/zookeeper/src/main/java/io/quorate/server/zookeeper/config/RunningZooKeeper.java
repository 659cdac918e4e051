package io.quorate.server.zookeeper.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.server.config.ClientConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper server on this machine, as Linux shows it to the same user and to root.
 *
 * @param options the names of its system properties
 * @param ports where it listens
 */
public record RunningZooKeeper(long pid, Set<String> options, Set<Integer> ports) {
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])-D([\\w.-]++)");
  private static final String LISTENS = "0A";

  /** Returns the server with this client port; null if there is none, or if it is invisible. */
  public static @Nullable RunningZooKeeper at(ClientConfig client) {
    InetSocketAddress wanted = new InetSocketAddress(client.bind(), client.port());
    for (ProcessHandle each : ProcessHandle.allProcesses().toList()) {
      Path process = Path.of("/proc/" + each.pid());
      try {
        String command = read(process.resolve("cmdline"));
        List<InetSocketAddress> own =
            command.contains("\0org.apache.zookeeper.server.") ? listeners(process) : List.of();
        if (own.stream()
            .anyMatch(
                it ->
                    it.equals(wanted)
                        || (it.getPort() == wanted.getPort()
                            && it.getAddress().isAnyLocalAddress()))) {
          return new RunningZooKeeper(
              each.pid(),
              options(process, command),
              own.stream().map(InetSocketAddress::getPort).collect(Collectors.toSet()));
        }
      } catch (IOException | UncheckedIOException e) {
        // The process has ended, or belongs to another user.
      }
    }
    return null;
  }

  private static Set<String> options(Path process, String command) throws IOException {
    StringBuilder all = new StringBuilder(command);
    for (String word : command.split("\0", -1)) {
      if (word.startsWith("@")) {
        all.append(' ').append(read(process.resolve("cwd").resolve(word.substring(1))));
      }
    }
    Stream.of(read(process.resolve("environ")).split("\0", -1))
        .filter(it -> it.matches("(?s)(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS=.*"))
        .forEach(it -> all.append(' ').append(it));
    return OPTION
        .matcher(all)
        .results()
        .map(it -> it.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<InetSocketAddress> listeners(Path process) throws IOException {
    Set<String> open;
    try (Stream<Path> files = Files.list(process.resolve("fd"))) {
      open = files.map(RunningZooKeeper::targetOf).collect(Collectors.toSet());
    }
    List<InetSocketAddress> found = new ArrayList<>();
    for (Path table : List.of(process.resolve("net/tcp"), process.resolve("net/tcp6"))) {
      for (String line : Files.exists(table) ? read(table).lines().toList() : List.<String>of()) {
        // proc(5) has the fields: number, address and port, the same of the peer, state, ...,
        // inode.
        String[] fields = line.strip().split("[ :]+", -1);
        if (fields[5].equals(LISTENS) && open.contains("socket:[" + fields[13] + "]")) {
          found.add(new InetSocketAddress(addressIn(fields[1]), Integer.parseInt(fields[2], 16)));
        }
      }
    }
    return found;
  }

  private static String targetOf(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return ""; // it has just been closed
    }
  }

  /** The kernel prints each four bytes as a number. */
  private static InetAddress addressIn(String hex) throws UnknownHostException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    bytes.asIntBuffer().put(ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asIntBuffer());
    return InetAddress.getByAddress(bytes.array());
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, ISO_8859_1);
  }
}
