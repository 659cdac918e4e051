package io.quorate.server.admin;

import io.netty.channel.Channel;
import io.quorate.data.Identity;
import io.quorate.server.config.UserRole;
import io.quorate.server.web.Response;
import java.util.List;

/** A page for the monitors of another system, such as a command of ZooKeeper's AdminServer. */
public interface MonitorPage {
  /** Returns whether a client with these identities may read the page. */
  boolean admits(List<Identity> client);

  /** Returns the role that a refused client lacks. */
  default UserRole role() {
    return UserRole.VIEWER;
  }

  /** Returns whether the page is served without TLS although {@code admin.tls} requires it. */
  default boolean acceptsPlainText() {
    return false;
  }

  /** Begins the answer. Called on the event loop of the port, so it must not block. */
  void send(Channel channel);

  /** Returns a page with a fixed content, which all clients may read. */
  static MonitorPage of(Response page) {
    return new MonitorPage() {
      @Override
      public boolean admits(List<Identity> client) {
        return true;
      }

      @Override
      public UserRole role() {
        return UserRole.NONE;
      }

      @Override
      public void send(Channel channel) {
        AdminHandler.answer(channel, page);
      }
    };
  }
}
