package io.quorate.recipes.queue.internal;

import io.quorate.client.ChildrenData;
import io.quorate.client.Op;
import io.quorate.client.WatchListener;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.Ephemeral;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the producers for the next item. A put then moves it to this consumer in its own
 * transaction, which saves the write of a take. A queue has at most one offer.
 *
 * <p>An offer is withdrawn before each take, so that no item overtakes the offered one. The
 * withdrawal gives back an item that this consumer has not read yet.
 *
 * <p>Confined to the I/O thread.
 */
final class IdleOffer {
  private static final Duration RETRY = Duration.ofMillis(200);

  private final QueueCore core;
  private final Ephemeral registration;
  private final Consumer<HeldItem> onItem;
  private long made;

  /** The address of the present offer. Answers for any other address are ignored. */
  private @Nullable String address;

  IdleOffer(QueueCore core, Ephemeral registration, Consumer<HeldItem> onItem) {
    this.core = core;
    this.registration = registration;
    this.onItem = onItem;
  }

  boolean isOpen() {
    return address != null;
  }

  /** Makes an offer, unless this consumer or another one has made one. */
  void open() {
    if (address != null) {
      return;
    }
    String own = QueueLayout.address(registration.name(), made++);
    address = own;
    Futures.then(
        core.untimed.multiAsync(
            registration.guard(), core.layout.makeOffer(own), Op.exists(core.layout.paused)),
        core.loop,
        result -> {
          if (result.existence(2).isPresent()) {
            withdraw(own);
          } else {
            watch(own, result.zxid());
          }
        },
        failure -> forget(own));
  }

  private void watch(String own, long czxid) {
    if (!own.equals(address)) {
      return;
    }
    WatchListener listener =
        event -> {
          if (event.type() == ZnodeEvent.Type.DELETED) {
            collect(own);
          } else {
            watch(own, czxid);
          }
        };
    Futures.then(
        Futures.orIfGone(core.untimed.getAsync(core.layout.offer, listener), null),
        core.loop,
        offer -> {
          if (offer == null || offer.stat().czxid() != czxid) {
            collect(own);
          }
        },
        failure -> withdraw(own));
  }

  /** Reads the item after the offer has gone. A pause deletes an offer without giving it one. */
  private void collect(String own) {
    if (!own.equals(address)) {
      return;
    }
    Futures.then(
        core.untimed.childrenDataAsync(core.layout.held, own, 1),
        core.loop,
        page -> {
          ChildrenData.Child first = page.children().isEmpty() ? null : page.children().get(0);
          Znode znode = first == null ? null : first.znode();
          if (first == null || !first.name().startsWith(own)) {
            forget(own);
          } else if (znode == null) {
            collectLarge(own, first.name());
          } else {
            accept(own, first.name(), znode);
          }
        },
        failure -> withdraw(own));
  }

  /** If this client cannot read the item, a later take reports the cause. */
  private void collectLarge(String own, String name) {
    Futures.then(
        core.untimed.getAsync(core.layout.held + "/" + name),
        core.loop,
        znode -> accept(own, name, znode),
        failure -> withdraw(own));
  }

  private void accept(String own, String name, Znode znode) {
    if (forget(own)) {
      onItem.accept(held(name, znode));
    }
  }

  private HeldItem held(String name, Znode znode) {
    return new HeldItem(
        name,
        QueueLayout.ticketAfterPrefix(name),
        znode.stat().czxid(),
        znode.stat().ctimeMillis(),
        Objects.requireNonNullElse(znode.data(), new byte[0]),
        core.nanoTime());
  }

  /** Returns whether this was the present offer. */
  private boolean forget(String own) {
    boolean isPresent = own.equals(address);
    if (isPresent) {
      address = null;
    }
    return isPresent;
  }

  /** Sends the withdrawal before it returns, so that it precedes all later requests. */
  void withdraw() {
    if (address != null) {
      withdraw(address);
    }
  }

  private void withdraw(String own) {
    if (forget(own)) {
      sendWithdrawal(own);
    }
  }

  /** After the end of the session, the offer is gone, and a keeper returns its item. */
  private void sendWithdrawal(String own) {
    if (core.io.sessionId() == registration.sessionId()) {
      Futures.then(
          Futures.orIfGone(core.untimed.multiAsync(core.layout.withdrawOffer(own)), null),
          core.loop,
          done -> {},
          failure -> core.io.spi().schedule(RETRY, () -> sendWithdrawal(own)));
    }
  }
}
