package io.quorate.server.transport.client;

import io.quorate.server.base.FaultHandler;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.security.Security;
import io.quorate.server.threads.Worker;
import java.util.concurrent.Executor;

/** The objects that all connections of the client port share. */
public final class ClientPort {
  private final ClientInbox inbox;
  private final ClientConfig config;
  private final Security security;
  private final PortMeters meters;
  private final FaultHandler faults;
  private final ClientMemory memory;
  private final Worker fileReader;
  private final RetryTimes retries = new RetryTimes();
  private MemberStatuses members = MemberStatuses.NONE;
  private long lastConnectionId;

  public ClientPort(ClientInbox inbox, Security security, PortMeters meters, FaultHandler faults) {
    this.inbox = inbox;
    this.security = security;
    this.config = security.config().client();
    this.meters = meters;
    this.faults = faults;
    memory = new ClientMemory(config);
    meters.watch(memory);
    fileReader = new Worker("quorate-" + security.config().serverId() + "-files");
  }

  /** Lets clients ask other members for their status. Called before the first connection. */
  ClientPort relaying(MemberStatuses statuses) {
    members = statuses;
    return this;
  }

  MemberStatuses members() {
    return members;
  }

  RetryTimes retries() {
    return retries;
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

  /** Returns the executor for answers that must wait for a disk. Its thread ends when idle. */
  public Executor fileReader() {
    return fileReader;
  }

  FaultHandler faults() {
    return faults;
  }

  ClientMemory memory() {
    return memory;
  }
}
