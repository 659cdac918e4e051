package io.quorate.recipes.discovery;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.internal.RecipePaths;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Registers an instance of a service from {@link #start} to {@link #close}, also after lost
 * sessions. Thread-safe.
 *
 * <p>If another registration already uses the id of the instance, this one waits until the id is
 * free.
 */
public final class Registration extends PersistentNode<Instance> {
  private final QuorateClient client;
  private final String service;
  private final String token;

  /**
   * Use {@code Quorate.register}.
   *
   * @param client the client that sends the requests
   * @param service the name of the service
   * @param instance the address and the attributes to publish
   */
  public Registration(QuorateClient client, String service, Instance instance) {
    this(
        client,
        "/services",
        RecipePaths.validName(service, "name of a service"),
        instance,
        "%016x%016x".formatted(client.spi().nextLong(), client.spi().nextLong()));
  }

  /**
   * @param token by which it recognizes its own znodes
   */
  private Registration(
      QuorateClient client, String root, String service, Instance instance, String token) {
    super(
        client,
        ZnodePath.child(ZnodePath.child(root, service), instance.id()),
        new InstanceCodec(service, instance.id(), token),
        instance,
        "discovery");
    this.client = client;
    this.service = service;
    this.token = token;
  }

  private record InstanceCodec(String service, String id, String token) implements Codec<Instance> {
    @Override
    public byte[] encode(Instance instance) {
      if (!instance.id().equals(id)) {
        throw new IllegalArgumentException(
            "an instance keeps its id: expected %s, found %s".formatted(id, instance.id()));
      }
      return InstancePayload.encode(service, instance, token);
    }

    @Override
    public Instance decode(byte[] bytes) {
      return InstancePayload.decode(id, bytes);
    }
  }

  /**
   * {@return a new registration below another znode} It is not started.
   *
   * @param path the znode above the services; {@code /services} by default
   * @throws IllegalArgumentException if the path is invalid
   */
  public Registration root(String path) {
    return new Registration(
        client, RecipePaths.valid(path, "the services"), service, value(), token);
  }

  @Override
  public Registration start() {
    super.start();
    return this;
  }

  @Override
  public Registration onPresenceChange(Consumer<Boolean> listener) {
    super.onPresenceChange(listener);
    return this;
  }

  @Override
  public Registration onProblem(Consumer<? super QuorateException> listener) {
    super.onProblem(listener);
    return this;
  }

  /**
   * Asks for no new requests. Callers still see the instance, but do not pick it any more. Waits
   * and fails like {@link #update}.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void drain() throws InterruptedException {
    update(instance -> instance.draining(true));
  }

  /** {@return a future that completes when the result of {@link #drain} is written} */
  public CompletableFuture<Void> drainAsync() {
    return updateAsync(instance -> instance.draining(true));
  }

  /**
   * Takes requests again after {@link #drain}. Waits and fails like {@link #update}.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void resume() throws InterruptedException {
    update(instance -> instance.draining(false));
  }

  /** {@return a future that completes when the result of {@link #resume} is written} */
  public CompletableFuture<Void> resumeAsync() {
    return updateAsync(instance -> instance.draining(false));
  }

  @Override
  protected boolean isOwn(Znode found) {
    return InstancePayload.isOf(token, found.data());
  }
}
