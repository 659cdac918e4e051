package io.quorate.recipes.discovery.internal;

import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Lists the services below a root. */
public final class ServiceNames {
  private ServiceNames() {}

  /** Returns the sorted names of the services that have a registered or missing instance. */
  public static CompletableFuture<List<String>> list(QuorateClient client, String root) {
    CompletableFuture<List<String>> live = listServices(client, root);
    CopyFile file =
        CopyDirectory.of(client).map(directory -> directory.file("services " + root)).orElse(null);
    if (file == null) {
      return live;
    }
    return file.fallBack(
        live.thenApply(
            names -> {
              Map<String, String> entries =
                  names.stream().collect(Collectors.toMap(name -> name, name -> ""));
              file.save(() -> Optional.of(new CopyFile.Content(entries, Duration.ZERO)));
              return names;
            }),
        saved -> List.copyOf(saved.entries().keySet()));
  }

  private static CompletableFuture<List<String>> listServices(QuorateClient client, String root) {
    return children(client, root)
        .thenCompose(
            services ->
                Futures.all(
                    services.stream().map(service -> ifUsed(client, root, service)).toList()))
        .thenApply(used -> used.stream().flatMap(Optional::stream).toList());
  }

  /** A service that this client may not read can have instances. */
  private static CompletableFuture<Optional<String>> ifUsed(
      QuorateClient client, String root, String service) {
    String path = ZnodePath.child(root, service);
    return Futures.orIf(
        OperationException.class,
        children(client, path)
            .thenCompose(
                ids ->
                    ids.isEmpty()
                        ? children(client, ZnodePath.child(path, ZnodePath.MISSING))
                        : CompletableFuture.completedFuture(ids))
            .thenApply(instances -> Optional.of(service).filter(used -> !instances.isEmpty())),
        Optional.of(service));
  }

  private static CompletableFuture<List<String>> children(QuorateClient client, String path) {
    return Futures.names(client.childrenAsync(path))
        .thenApply(names -> names.stream().filter(InstanceLimits::isListed).toList());
  }
}
