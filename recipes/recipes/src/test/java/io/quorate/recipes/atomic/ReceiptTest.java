package io.quorate.recipes.atomic;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.atomic.Receipt.Fate;
import org.junit.jupiter.api.Test;

/** Goal: the outcome of an unanswered write is derived from the receipt that it would have left. */
class ReceiptTest {
  private static final long CZXID = 7;
  private static final Receipt SENT = new Receipt(4, 0xABCDL);

  private static Znode value(long czxid, int version) {
    ZnodeStat stat = new ZnodeStat(czxid, czxid, 0, 0, 0, version, 0, 0, 0, 0, 0, 0);
    return new Znode(null, stat, 100);
  }

  @Test
  void ownReceipt_isProof_alsoAfterLaterWritesOfOthers() {
    assertThat(SENT.fate(CZXID, value(CZXID, 5), SENT)).isEqualTo(Fate.APPLIED);
    assertThat(SENT.fate(CZXID, value(CZXID, 90), SENT)).isEqualTo(Fate.APPLIED);
  }

  @Test
  void noReceipt_orAnOlderOne_orThatOfWhoWasFaster_meansNotApplied() {
    Znode now = value(CZXID, 5);
    assertThat(SENT.fate(CZXID, now, null)).isEqualTo(Fate.NOT_APPLIED);
    assertThat(SENT.fate(CZXID, now, new Receipt(3, 1))).isEqualTo(Fate.NOT_APPLIED);
    assertThat(SENT.fate(CZXID, now, new Receipt(4, 1))).isEqualTo(Fate.NOT_APPLIED);
  }

  @Test
  void laterReceiptOfTheSameSession_hidesTheEarlierOne() {
    assertThat(SENT.fate(CZXID, value(CZXID, 9), new Receipt(5, 1))).isEqualTo(Fate.UNKNOWN);
    Receipt beforeTheWrap = new Receipt(Integer.MAX_VALUE, 1);
    Receipt afterTheWrap = new Receipt(Integer.MIN_VALUE, 2);
    assertThat(beforeTheWrap.fate(CZXID, value(CZXID, 9), afterTheWrap)).isEqualTo(Fate.UNKNOWN);
    assertThat(afterTheWrap.fate(CZXID, value(CZXID, 9), beforeTheWrap))
        .isEqualTo(Fate.NOT_APPLIED);
  }

  @Test
  void znodeThatIsGoneOrAnotherOne_tellsNothing() {
    assertThat(SENT.fate(CZXID, null, null)).isEqualTo(Fate.UNKNOWN);
    assertThat(SENT.fate(CZXID, value(CZXID + 1, 5), null)).isEqualTo(Fate.UNKNOWN);
  }

  @Test
  void creation_isJudgedByWhatIsThere() {
    Receipt creation = new Receipt(Receipt.CREATED, 3);
    assertThat(creation.fate(0, null, null)).isEqualTo(Fate.NOT_APPLIED);
    assertThat(creation.fate(0, value(CZXID, 0), null)).isEqualTo(Fate.NOT_APPLIED);
    assertThat(creation.fate(0, value(CZXID, 2), creation)).isEqualTo(Fate.APPLIED);
  }

  @Test
  void bytes_comeBack_andOthersAreNone() {
    Receipt negative = new Receipt(Integer.MIN_VALUE, -1);
    assertThat(Receipt.parse(negative.bytes())).isEqualTo(negative);
    assertThat(SENT.bytes()).asString(US_ASCII).isEqualTo("4 abcd");
    for (String none : new String[] {"", "4", "4 ", "x 1", "4 x", "99999999999 1"}) {
      assertThat(Receipt.parse(none.getBytes(US_ASCII))).as(none).isNull();
    }
    assertThat(Receipt.parse(null)).isNull();
  }
}
