package io.quorate.server.zookeeper.config;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.server.base.Invariant;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.request.ServerView;
import io.quorate.server.threads.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the members in the {@code dynamicConfigFile} of a {@code zoo.cfg} up to date. Readiness
 * probes read the role of their server there.
 *
 * <p>A learner is a participant in the file, because it needs no further request. A removed server
 * lists itself as an observer, so that it can still start and be added again.
 */
public final class DynamicConfigFile {
  private static final Logger LOG = LoggerFactory.getLogger(DynamicConfigFile.class);
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private record MemberLists(Membership committed, ServerList wanted) {}

  private final Path file;
  private final int self;

  /** Set by the node's thread. The other fields belong to the worker. */
  private final AtomicReference<@Nullable MemberLists> newest = new AtomicReference<>();

  private ServerList written;
  private boolean hasWarned;

  /**
   * @param servers the present content of the file
   */
  DynamicConfigFile(Path file, int self, List<ServerLine> servers) {
    this.file = file;
    this.self = self;
    written = new ServerList(servers, 0);
  }

  /**
   * Rewrites the file after each change of the members, until the worker ends.
   *
   * @param worker with one thread
   * @param ask calls a function on the thread of the node
   */
  public void follow(Worker worker, Consumer<Consumer<ServerView>> ask) {
    worker.every(
        INTERVAL,
        () -> {
          MemberLists members = newest.getAndSet(null);
          if (members != null) {
            update(members);
          }
          ask.accept(this::look);
        });
  }

  private void look(ServerView view) {
    Membership committed = view.membership();
    // Until a member serves, its tree may contain an old list.
    boolean isCurrent = view.service() == ServerView.Service.ALL || committed.member(self) == null;
    if (committed.reconfigured() && view.hasState() && isCurrent) {
      newest.set(new MemberLists(committed, view.members()));
    }
  }

  private void update(MemberLists members) {
    List<ServerLine> lines = new ArrayList<>();
    for (EnsembleMember member : members.committed().members()) {
      lines.add(lineOf(member, members.wanted().server(member.id())));
    }
    if (members.committed().member(self) == null) {
      ServerLine own = Invariant.present(written.server(self), "the file lists this server");
      lines.add(own.with(new PeerAddress(self, own.peer().address(), true)));
    }
    ServerList list = new ServerList(lines, 0);
    if (!list.equals(written)) {
      write(list);
    }
  }

  /** Keeps those details of the file that the members lack, such as an address to listen on. */
  private ServerLine lineOf(EnsembleMember member, @Nullable ServerLine wanted) {
    ServerLine old = written.server(member.id());
    HostPort address = new HostPort(member.host(), member.peerPort());
    int electionPort = wanted == null ? 0 : wanted.electionPort();
    HostPort client = wanted == null ? null : wanted.client();
    if (old != null) {
      HostPort oldAddress = old.peer().address();
      HostPort oldClient = old.client();
      if (member.id() == self && oldAddress.isWildcard() && oldAddress.port() == address.port()) {
        address = oldAddress;
      }
      if (client == null
          || (oldClient != null && oldClient.isWildcard() && oldClient.port() == client.port())) {
        client = oldClient;
      }
      electionPort = electionPort == 0 ? old.electionPort() : electionPort;
    }
    boolean observer = !member.voter() && (wanted == null || wanted.peer().observer());
    return new ServerLine(new PeerAddress(member.id(), address, observer), electionPort, client);
  }

  private void write(ServerList list) {
    String text = list.servers().stream().map(line -> line + "\n").collect(Collectors.joining());
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      Files.writeString(temporary, text, CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
      Files.move(temporary, file, ATOMIC_MOVE);
      written = list;
      hasWarned = false;
    } catch (IOException e) {
      if (!hasWarned) {
        LOG.warn(
            "Cannot write the new members to {}: {}. Scripts that read this file see the old"
                + " members until its directory is writable. server={}",
            file,
            e.toString(),
            self);
      }
      hasWarned = true;
    }
  }
}
