package io.quorate.client;

/** Counts the listeners of a client, so that a test notices those that nobody closes. */
public final class OpenListeners {
  private OpenListeners() {}

  public static int of(QuorateClient client) {
    ClientCore core = ((DefaultQuorateClient) client).core;
    return core.stateListeners.all.size() + core.lossListeners.all.size();
  }
}
