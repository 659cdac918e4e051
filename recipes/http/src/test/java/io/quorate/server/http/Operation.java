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

/**
 * An operation of the OpenAPI description. Tests that iterate over {@link #all} cover a new
 * endpoint automatically.
 *
 * @param schema of the body, or of the query as an object
 */
public record Operation(String id, String method, String path, JsonNode schema) {
  public static List<Operation> all() {
    Description description = new Description();
    JsonNode document = Contract.document();
    List<Operation> all = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      Description.Operation it = Objects.requireNonNull(description.at(path.getKey()));
      all.add(new Operation(it.id(), it.method(), path.getKey(), it.schema()));
    }
    return all;
  }

  public static Operation of(String id) {
    return all().stream().filter(each -> each.id.equals(id)).findAny().orElseThrow();
  }

  /** Returns whether the query or the body can have a field. */
  public boolean takes(String field) {
    return schema.path("properties").has(field);
  }

  /** Returns whether clients can follow its answer with long polls. */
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
