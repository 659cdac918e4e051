package io.quorate.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which access control lists are accepted, and how they are stored. */
class AclRulesTest {
  private static final Identity ANN = Identity.digest("ann", "secret");
  private static final Identity BOB = Identity.digest("bob", "secret");
  private static final Identity HERE = new Identity(Identity.IP, "10.0.0.7");

  private static Acl all(Identity identity) {
    return new Acl(Acl.ALL, identity);
  }

  @ParameterizedTest
  @CsvSource({
    "31, world,  nobody",
    "31, world,  ''",
    "31, digest, ann",
    "31, digest, ann:",
    "31, digest, a:b:c",
    "31, super,  ''",
    "31, sasl,   ann@A@B",
    "31, sasl,   a/b/c@A",
    "31, user,   ''",
    "31, x509,   ann",
    "31, '',     ''",
    "31, digest, 'ann:\ud800'",
  })
  void entryThatIsNotValid_isRefused(int permissions, String scheme, String id) {
    Acl bad = new Acl(permissions, new Identity(scheme, id));
    assertThat(AclRules.toStore(List.of(bad), List.of(ANN))).isNull();
    assertThat(AclRules.toStore(List.of(Acl.OPEN.get(0), bad), List.of(ANN))).isNull();
    assertThat(AclRules.firstNotValid(List.of(Acl.OPEN.get(0), bad), List.of(ANN))).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"sasl, ann", "sasl, ann/host@REALM", "x509, 'CN=ann,O=Shop'", "user, ann"})
  void verifiedIdentity_isStored_andReplacesAuth(String scheme, String id) {
    Identity identity = new Identity(scheme, id);
    assertThat(AclRules.toStore(List.of(all(identity)), List.of())).containsExactly(all(identity));
    assertThat(AclRules.toStore(Acl.CREATOR_ALL, List.of(HERE, identity)))
        .containsExactly(all(identity));
  }

  @Test
  void listsWithoutContent_areRefused() {
    assertThat(AclRules.toStore(List.of(), List.of(ANN))).isNull();
  }

  @Test
  void duplicates_areStoredOnce_inTheOrderGiven() {
    Acl read = new Acl(Acl.READ, Identity.ANYONE);
    assertThat(AclRules.toStore(List.of(all(ANN), read, all(ANN), read), List.of()))
        .containsExactly(all(ANN), read);
    assertThat(AclRules.toStore(Acl.OPEN, List.of())).isSameAs(Acl.OPEN);
  }

  @Test
  void auth_isWhoeverTheCallerIsAuthenticatedAs() {
    List<Identity> caller = List.of(HERE, ANN, BOB, new Identity(Identity.SUPER, ""));
    assertThat(AclRules.toStore(Acl.CREATOR_ALL, caller)).containsExactly(all(ANN), all(BOB));
    assertThat(AclRules.toStore(Acl.CREATOR_ALL, List.of(HERE))).isNull();
  }

  /** Applications use such a list to close a znode: the super user can open it again. */
  @ParameterizedTest
  @ValueSource(ints = {0, 32, -1})
  void permissions_mayBeAnyNumber(int permissions) {
    List<Acl> list = List.of(new Acl(permissions, Identity.ANYONE));
    assertThat(AclRules.toStore(list, List.of())).isEqualTo(list);
  }

  /**
   * One {@code auth} entry becomes one for each identity, so a short list may become a long one.
   */
  @Test
  void listIsMeasuredAsItIsStored() {
    List<Identity> caller = new ArrayList<>();
    while (caller.size() < 10) {
      caller.add(new Identity(Identity.DIGEST, "u" + caller.size() + "x".repeat(1_000) + ":h"));
    }
    List<Acl> list = new ArrayList<>();
    while (list.size() < 6) {
      list.add(new Acl(1 + list.size(), new Identity(Identity.AUTH, "")));
    }
    assertThat(AclRules.toStore(list, caller)).hasSize(60);
    list.add(new Acl(7, new Identity(Identity.AUTH, "")));
    assertThat(AclRules.toStore(list, caller)).isNull();
    assertThat(AclRules.firstNotValid(list, caller)).isZero();
  }
}
