package io.quorate.server.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigProblem;
import io.quorate.server.config.Environment;
import io.quorate.server.config.HostPort;
import io.quorate.tls.Certificates;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Reads the replicas and the claims of a StatefulSet, with the service account of this pod. */
public final class KubernetesApi implements StatefulSetReconciler.Replicas {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  /** Twice this time fits into the 5 s that a server has to close. */
  private static final int TIMEOUT_MILLIS = 1_500;

  private final URI scale;

  /** The address of a claim, without the ordinal at its end. */
  private final String claims;

  private final SSLSocketFactory sockets;
  private final JsonMapper json = new JsonMapper();

  public KubernetesApi(Environment environment, String statefulSet) throws IOException {
    String host = environment.get("KUBERNETES_SERVICE_HOST");
    if (host.isEmpty() || !Files.exists(ACCOUNT)) {
      throw new ConfigException(
          List.of(
              new ConfigProblem(
                  "--stateful-set",
                  0,
                  "service account",
                  "KUBERNETES_SERVICE_HOST and the service account of a pod in " + ACCOUNT,
                  "none")));
    }
    HostPort api =
        new HostPort(host, HostPort.parsePort(environment.get("KUBERNETES_SERVICE_PORT")));
    String namespace = Files.readString(ACCOUNT.resolve("namespace")).strip();
    scale =
        URI.create(
            "https://%s/apis/apps/v1/namespaces/%s/statefulsets/%s/scale"
                .formatted(api, namespace, statefulSet));
    claims =
        "https://%s/api/v1/namespaces/%s/persistentvolumeclaims/data-%s-"
            .formatted(api, namespace, statefulSet);
    sockets =
        Certificates.read(TlsFiles.at(ACCOUNT.resolve("ca.crt"))).context().getSocketFactory();
  }

  @Override
  public StatefulSetReconciler.Scale get() throws IOException {
    JsonNode answer = read(scale);
    if (answer.isMissingNode()) {
      throw new IOException("expected the status 200 from %s, found 404".formatted(scale));
    }
    return new StatefulSetReconciler.Scale(
        answer.at("/spec/replicas").asInt(0), // Kubernetes omits a zero
        answer.at("/status/replicas").asInt(0));
  }

  @Override
  public boolean hasVolume(int ordinal) throws IOException {
    return !read(URI.create(claims + ordinal)).at("/spec/volumeName").asText("").isEmpty();
  }

  /** Returns a missing node if the resource does not exist. */
  private JsonNode read(URI resource) throws IOException {
    HttpsURLConnection request = (HttpsURLConnection) resource.toURL().openConnection();
    request.setSSLSocketFactory(sockets);
    request.setConnectTimeout(TIMEOUT_MILLIS);
    request.setReadTimeout(TIMEOUT_MILLIS);
    request.setRequestProperty("Accept", "application/json");
    // The kubelet renews the token.
    request.setRequestProperty(
        "Authorization", "Bearer " + Files.readString(ACCOUNT.resolve("token")).strip());
    int status = request.getResponseCode();
    if (status != HttpsURLConnection.HTTP_OK) {
      request.disconnect();
      if (status == HttpsURLConnection.HTTP_NOT_FOUND) {
        return json.missingNode();
      }
      throw new IOException(
          "expected the status 200 from %s, found %d".formatted(resource, status));
    }
    try (InputStream body = request.getInputStream()) {
      return json.readTree(body);
    }
  }
}
