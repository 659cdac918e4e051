package io.quorate.samples.tour.app;

import io.quorate.client.Children;
import io.quorate.client.Created;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Who is there: each member has an ephemeral below one znode, and each reader hears of the same
 * joins and leaves in the same order.
 *
 * <p>It says {@code SEES zxid members} when it has read all of them (at first, and when changes may
 * have been missed), then {@code JOINED zxid member} and {@code LEFT zxid member} for each change.
 * Any thread.
 */
public final class Attending {
  private static final String ROOT = "/cluster";

  private final QuorateClient client;
  private final Consumer<String> out;
  private final boolean mistaken;
  private final Watch watch;
  private final Set<String> members = new TreeSet<>();
  private boolean read;
  private CompletableFuture<Void> reading;
  private @Nullable String me;
  private long sessionOfPlace;
  private @Nullable CompletableFuture<Created> place;

  public Attending(QuorateClient client, Consumer<String> out, boolean mistaken) {
    this.client = client;
    this.out = out;
    this.mistaken = mistaken;
    this.watch = client.watch(ROOT, WatchScope.RECURSIVE, this::changed);
    this.reading =
        client
            .createAsync(ROOT, null)
            .handle((created, thereAlready) -> watch)
            .thenCompose(Watch::awaitAsync)
            .thenCompose(held -> client.childrenAsync(ROOT))
            .thenAccept(this::sees);
    client.onStateChange(state -> takePlace());
  }

  // ---- reading

  private synchronized void readAnew() {
    read = false;
    reading = client.childrenAsync(ROOT).thenAccept(this::sees);
  }

  private synchronized void sees(Children children) {
    read = true;
    members.clear();
    members.addAll(children.names());
    out.accept("SEES " + children.stat().pzxid() + " " + String.join(",", members));
    if (mistaken) {
      watch.close();
    }
  }

  /** What comes before the answer to a read is in that answer. */
  private synchronized void changed(ZnodeEvent event) {
    if (event.type() == ZnodeEvent.Type.RESYNC) {
      readAnew();
      return;
    }
    if (!read || event.path().equals(ROOT)) {
      return;
    }
    String member = event.path().substring(ROOT.length() + 1);
    if (event.type() == ZnodeEvent.Type.CREATED) {
      members.add(member);
      out.accept("JOINED " + event.zxid() + " " + member);
    } else if (event.type() == ZnodeEvent.Type.DELETED) {
      members.remove(member);
      out.accept("LEFT " + event.zxid() + " " + member);
    }
  }

  /** Says {@code WHO members}: with all changes that anybody was told of before this call. */
  public void tell() throws InterruptedException {
    CompletableFuture<Void> all;
    synchronized (this) {
      all = reading;
    }
    client.join(all);
    client.sync();
    synchronized (this) {
      out.accept("WHO " + String.join(",", members));
    }
  }

  /** With what this client heard so far. */
  public synchronized Set<String> members() {
    return Set.copyOf(members);
  }

  // ---- being there

  /** From now on there, in this session and in all later ones. */
  public synchronized void join(String name) {
    me = name;
    takePlace();
  }

  private synchronized void takePlace() {
    long session = client.sessionId();
    if (me != null && session != 0 && session != sessionOfPlace) {
      sessionOfPlace = session;
      place = client.createAsync(ROOT + "/" + me + "-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
    }
  }

  /** Leaves, and says {@code BYE member} before: nobody has to wait for the end of a session. */
  public void leave() throws InterruptedException {
    CompletableFuture<Created> left;
    synchronized (this) {
      left = place;
      me = null;
      place = null;
      sessionOfPlace = 0;
    }
    if (left != null) {
      String path = client.join(left).path();
      out.accept("BYE " + path.substring(ROOT.length() + 1));
      client.delete(path);
    }
  }
}
