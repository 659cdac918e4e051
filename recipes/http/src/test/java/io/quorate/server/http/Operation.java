package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * An operation of the OpenAPI description. Tests that iterate over {@link #all} cover a new
 * endpoint automatically.
 *
 * @param schema of the body, or of the query as an object
 * @param headers the schemas of its own headers, by name
 */
public record Operation(
    String id, String method, String path, JsonNode schema, Map<String, JsonNode> headers) {
  public static List<Operation> all() {
    Description description = new Description();
    JsonNode document = Contract.document();
    List<Operation> all = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      Map<String, JsonNode> headers = new TreeMap<>();
      for (JsonNode reference : path.getValue().elements().next().path("parameters")) {
        JsonNode parameter = resolve(document, reference);
        if (parameter.path("in").asText().equals("header")) {
          headers.put(parameter.path("name").asText(), resolve(document, parameter.path("schema")));
        }
      }
      Description.Operation it = Objects.requireNonNull(description.at(path.getKey()));
      all.add(new Operation(it.id(), it.method(), path.getKey(), it.schema(), headers));
    }
    return all;
  }

  private static JsonNode resolve(JsonNode document, JsonNode node) {
    return node.has("$ref") ? document.at(node.path("$ref").asText().substring(1)) : node;
  }

  public static Operation of(String id) {
    return all().stream().filter(each -> each.id.equals(id)).findAny().orElseThrow();
  }

  /** Returns whether the query or the body can have a field. */
  public boolean takes(String field) {
    return schema.path("properties").has(field);
  }

  /** Returns whether clients can follow its answer, by long polling or as a stream. */
  public boolean isFollowable() {
    return takes("after");
  }

  /** Returns a request with those of the fields that this operation takes. */
  public Call with(Map<String, ?> fields) {
    ObjectNode values = (ObjectNode) HttpJson.read(HttpJson.write(fields));
    return with(values.retain(fields.keySet().stream().filter(this::takes).toList()));
  }

  /** Returns a request with exactly these fields, even if they are invalid. */
  public Call with(JsonNode fields) {
    if (method.equals("POST")) {
      return new Call(method, path, "", new String(HttpJson.write(fields), UTF_8));
    }
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      query.add(field.getKey() + "=" + URLEncoder.encode(field.getValue().asText(), UTF_8));
    }
    return new Call(method, path + query, "", "");
  }

  @Override
  public String toString() {
    return id;
  }
}
