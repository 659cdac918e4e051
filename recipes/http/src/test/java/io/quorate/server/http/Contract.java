package io.quorate.server.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.OpenApi30;
import com.networknt.schema.keyword.NonValidationKeyword;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Checks requests and responses against the OpenAPI description, with an independent validator. */
public final class Contract {
  private static final String RESOURCE = "io/quorate/server/http/openapi.json";
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDialect(
          Dialect.builder(OpenApi30.getInstance())
              .keywords(
                  Stream.of("openapi", "info", "servers", "security", "paths", "components")
                      .map(NonValidationKeyword::new)
                      .toList())
              .build());
  private static final JsonNode DOCUMENT = HttpJson.read(new Description().text());

  /** As a double, 1e400 would be infinite, which the validator cannot compare. */
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  /** Compiling a schema takes much longer than a request. */
  private static final Map<String, Schema> COMPILED = new ConcurrentHashMap<>();

  private Contract() {}

  /** Returns the description. */
  public static JsonNode document() {
    return DOCUMENT.deepCopy();
  }

  /** Returns what is wrong with a request; empty if it is valid. */
  public static List<String> ofRequest(String method, String target, String body) {
    QueryStringDecoder uri = new QueryStringDecoder(target);
    String operation = pointerOf(method, uri.rawPath());
    if (DOCUMENT.at(operation).isMissingNode()) {
      return List.of("no such operation: " + method + " " + uri.rawPath());
    }
    if (method.equals("POST")) {
      return check(operation + "/requestBody/content/application~1json/schema", parse(body));
    }
    List<String> wrong = new ArrayList<>();
    Map<String, List<String>> query = new HashMap<>(uri.parameters());
    for (int i = 0; i < DOCUMENT.at(operation + "/parameters").size(); i++) {
      String parameter = resolve(operation + "/parameters/" + i);
      String name = DOCUMENT.at(parameter + "/name").asText();
      List<String> values = query.remove(name);
      if (values != null) {
        boolean isNumber =
            DOCUMENT.at(resolve(parameter + "/schema") + "/type").asText().equals("integer");
        String text = values.get(0);
        JsonNode value =
            isNumber && text.matches("-?[0-9]+")
                ? parse(text)
                : JsonNodeFactory.instance.textNode(text);
        wrong.addAll(check(parameter + "/schema", value));
      } else if (DOCUMENT.at(parameter + "/required").asBoolean()) {
        wrong.add("missing parameter " + name);
      }
    }
    query.keySet().forEach(name -> wrong.add("unknown parameter " + name));
    return wrong;
  }

  /** Returns what is wrong with a response; empty if it is valid. */
  public static List<String> ofResponse(
      String method, String target, int status, String contentType, String body) {
    String response =
        status < 300
            ? pointerOf(method, new QueryStringDecoder(target).rawPath()) + "/responses/" + status
            : "/components/responses/Problem";
    String schema = response + "/content/" + contentType.replace("/", "~1") + "/schema";
    if (DOCUMENT.at(schema).isMissingNode()) {
      return List.of("unexpected content type " + contentType);
    }
    JsonNode json = parse(body);
    return status >= 300 && json.path("status").asInt() != status
        ? List.of("the status of the problem is not " + status)
        : check(schema, json);
  }

  static JsonNode parse(String json) {
    try {
      return JSON.readTree(json.isEmpty() ? "{}" : json);
    } catch (JsonProcessingException e) {
      return JsonNodeFactory.instance.textNode(json);
    }
  }

  private static String pointerOf(String method, String path) {
    return "/paths/"
        + path.replace("~", "~0").replace("/", "~1")
        + "/"
        + method.toLowerCase(Locale.ROOT);
  }

  private static String resolve(String pointer) {
    JsonNode reference = DOCUMENT.at(pointer).path("$ref");
    return reference.isTextual() ? reference.asText().substring(1) : pointer;
  }

  private static List<String> check(String pointer, JsonNode value) {
    return COMPILED
        .computeIfAbsent(
            pointer, it -> SCHEMAS.getSchema(SchemaLocation.of("classpath:" + RESOURCE + "#" + it)))
        .validate(value)
        .stream()
        .map(Object::toString)
        .toList();
  }
}
