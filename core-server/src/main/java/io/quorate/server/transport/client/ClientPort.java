package io.quorate.server.transport.client;

import io.quorate.server.base.FaultHandler;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.security.Security;

/** The objects that all connections of the client port share. */
public final class ClientPort {
  private final ClientInbox inbox;
  private final ClientConfig config;
  private final Security security;
  private final PortMeters meters;
  private final FaultHandler faults;
  private final ClientMemory memory;
  private long lastConnectionId;

  public ClientPort(ClientInbox inbox, Security security, PortMeters meters, FaultHandler faults) {
    this.inbox = inbox;
    this.security = security;
    this.config = security.config().client();
    this.meters = meters;
    this.faults = faults;
    memory = new ClientMemory(config);
    meters.watch(memory);
  }

  long nextConnectionId() {
    return ++lastConnectionId;
  }

  public ClientInbox inbox() {
    return inbox;
  }

  public ClientConfig config() {
    return config;
  }

  public Security security() {
    return security;
  }

  public PortMeters meters() {
    return meters;
  }

  FaultHandler faults() {
    return faults;
  }

  ClientMemory memory() {
    return memory;
  }
}
