package io.quorate.server.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.server.web.HttpProblem;
import java.util.Arrays;

/** Reads and writes the JSON of the API. Thread-safe. */
final class HttpJson {
  /**
   * No request is deeper or has more. A tree of small values is many times larger than its text.
   */
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder().maxNestingDepth(16).maxTokenCount(20_000).build();

  private static final ObjectMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(LIMITS)
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  private HttpJson() {}

  /** Returns one line with its line break. */
  static byte[] write(Object value) {
    try {
      byte[] json = JSON.writeValueAsBytes(value);
      byte[] line = Arrays.copyOf(json, json.length + 1);
      line[json.length] = '\n';
      return line;
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write " + value.getClass(), e);
    }
  }

  /** Reads a body. An empty one counts as an empty object. */
  static JsonNode read(byte[] body) {
    try {
      return body.length == 0 ? JSON.createObjectNode() : JSON.readTree(Codec.TEXT.decode(body));
    } catch (JsonProcessingException e) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected a JSON object: " + e.getOriginalMessage());
    } catch (CodecException e) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected a body in UTF-8.");
    }
  }
}
