package io.quorate.recipes.internal.stored;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * Copies the fields that this build does not know from a stored record into its next state.
 *
 * <p>A field is unknown if decoding and encoding the record loses it. A nested object keeps such
 * fields as long as it exists. An element of a list keeps them if it is unchanged, even if it has
 * moved.
 *
 * @param identities see {@link StoredJson#identifying}
 */
record UnknownFields(Map<String, List<String>> identities) {
  /**
   * Returns the changed record with the unknown fields.
   *
   * @param understood the stored record, decoded and encoded again
   */
  byte[] carry(byte[] stored, byte[] understood, byte[] changed) {
    if (Arrays.equals(stored, understood)) {
      return changed;
    }
    try {
      JsonNode before = treeOf(stored);
      JsonNode next = treeOf(changed);
      ((ObjectNode) before).remove(StoredFormat.VERSION); // The changed record has its own.
      carry(before, treeOf(understood), next);
      return StoredMapper.JSON.writeValueAsBytes(next);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  private static JsonNode treeOf(byte[] data) throws JsonProcessingException {
    return StoredMapper.JSON.readTree(StoredMapper.textOf(data));
  }

  private void carry(JsonNode stored, JsonNode understood, JsonNode next) {
    if (understood.isObject() && next instanceof ObjectNode object) {
      carryFields(stored, understood, object);
    } else if (understood.isArray() && stored.isArray() && next instanceof ArrayNode list) {
      carryElements(stored, understood, list);
    }
  }

  private void carryFields(JsonNode stored, JsonNode understood, ObjectNode next) {
    for (Map.Entry<String, JsonNode> field : stored.properties()) {
      String name = field.getKey();
      if (!understood.has(name)) {
        next.putIfAbsent(name, field.getValue());
      } else if (isSame(name, understood.path(name), next.path(name))) {
        carry(field.getValue(), understood.path(name), next.path(name));
      }
    }
  }

  private boolean isSame(String name, JsonNode before, JsonNode after) {
    return identities.getOrDefault(name, List.of()).stream()
        .allMatch(key -> before.path(key).equals(after.path(key)));
  }

  /**
   * A decoder can drop the oldest elements of a long list, so the two lists match at their ends.
   */
  private void carryElements(JsonNode stored, JsonNode understood, ArrayNode next) {
    int dropped = stored.size() - understood.size();
    BitSet used = new BitSet();
    for (JsonNode element : next) {
      for (int i = 0; element.isContainerNode() && i < understood.size(); i++) {
        if (!used.get(i) && element.equals(understood.get(i))) {
          used.set(i);
          carry(stored.path(i + dropped), understood.get(i), element);
          break;
        }
      }
    }
  }
}
