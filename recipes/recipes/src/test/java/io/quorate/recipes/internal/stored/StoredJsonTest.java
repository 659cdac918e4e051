package io.quorate.recipes.internal.stored;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.recipes.UnreadableRecordException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Goal: the rule for versions holds for any record. Method: two builds of a small record. */
class StoredJsonTest {
  record Step(int id, String state) {}

  record Old(String name, @Nullable Step open, List<Step> done) {}

  /** The note is optional. The limit restricts something. */
  record New(
      String name,
      @Nullable Step open,
      List<Step> done,
      @Nullable String note,
      @Nullable Integer limit)
      implements StoredJson.Versioned {
    @Override
    public int neededVersion() {
      return limit == null ? 1 : 2;
    }
  }

  private final StoredJson<Old> older =
      new StoredJson<>(new StoredFormat("The plan of", 1, "Delete PATH."), Old.class)
          .identifying("open", "id");
  private final StoredJson<New> newer =
      new StoredJson<>(new StoredFormat("The plan of", 2, "Delete PATH."), New.class);

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  @Test
  void optionalField_needsNoVersion_butARestrictionDoes() {
    Old old = new Old("a", null, List.of());
    New noted = new New("a", null, List.of(), "n", null);
    New limited = new New("a", null, List.of(), null, 5);

    assertThat(newer.decode("/a", older.encode(old)))
        .isEqualTo(new New("a", null, List.of(), null, null));
    assertThat(older.decode("/a", newer.encode(noted))).isEqualTo(old);
    assertThat(newer.decode("/a", older.rewrite("/a", newer.encode(noted), old))).isEqualTo(noted);
    assertThat(newer.decode("/a", newer.encode(limited))).isEqualTo(limited);
    assertThatThrownBy(() -> older.rewrite("/a", newer.encode(limited), old))
        .hasMessage(
            "The plan of /a has version 2, but this process supports only version 1. Upgrade this"
                + " process.");
    assertThat(older.decode("/a", newer.rewrite("/a", newer.encode(limited), noted)))
        .as("without the restriction")
        .isEqualTo(old);
  }

  @Test
  void unknownFields_stayWithTheirObjects_evenIfTheseMove() {
    byte[] stored =
        json(
            "{'x':0.10,'name':'a','open':{'id':3,'state':'new','y':[1]},'done':[{'id':1,'state':'ok','z':1},{'id':2,'state':'ok','z':{'deep':null}}]}");
    List<Step> done = List.of(new Step(2, "ok"), new Step(3, "ok"));
    String rest =
        "'done':[{'id':2,'state':'ok','z':{'deep':null}},{'id':3,'state':'ok'}],'x':0.10}";

    assertThat(older.rewrite("/a", stored, new Old("b", new Step(3, "late"), done)))
        .isEqualTo(json("{'name':'b','open':{'id':3,'state':'late','y':[1]}," + rest));
    assertThat(older.rewrite("/a", stored, new Old("b", new Step(4, "new"), done)))
        .isEqualTo(json("{'name':'b','open':{'id':4,'state':'new'}," + rest));
  }

  @Test
  void damage_namesTheFieldAndTheRemedy() {
    for (String fields : List.of("", ",'done':null", ",'done':[null]", ",'done':7")) {
      assertThatThrownBy(() -> older.decode("/a", json("{'name':'a'" + fields + "}")), fields)
          .hasMessage(
              "The plan of /a cannot be read: the field done is missing or invalid. Delete /a.");
    }
    for (String version : List.of("0", "-1", "1.5", "null", "{}", "1,'formatVersion':2")) {
      assertThatThrownBy(
              () ->
                  older.decode(
                      "/a", json("{'name':'a','done':[],'formatVersion':" + version + "}")),
              version)
          .isInstanceOf(UnreadableRecordException.class);
    }
  }

  @Test
  void unknownFieldThatCannotBeCopied_countsAsDamage() {
    byte[] stored = json("{'name':'a','done':[],'x':1e99999999999}");

    assertThatThrownBy(() -> older.rewrite("/a", stored, older.decode("/a", stored)))
        .isInstanceOf(UnreadableRecordException.class);
  }

  @Test
  void modulesOnTheClassPath_doNotReachTheMapper() {
    assertThat(ObjectMapper.findModules()).isNotEmpty();
    assertThat(StoredMapper.JSON.getRegisteredModuleIds()).isEmpty();
  }
}
