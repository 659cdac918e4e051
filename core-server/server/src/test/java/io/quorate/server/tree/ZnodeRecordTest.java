package io.quorate.server.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.seeds.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The packed form preserves every value of every field. */
class ZnodeRecordTest {

  @SeededTest(500)
  void fields_comeBack(long seed) {
    Random random = new Random(seed);
    int nameLength = random.nextInt(random.nextBoolean() ? 20 : 20_000);
    byte[] name = "n".repeat(nameLength).getBytes(UTF_8);
    int version = (int) any(random);
    byte[] data = random.nextInt(3) == 0 ? null : new byte[random.nextInt(200)];
    long czxid = any(random);
    long ctime = any(random);
    long mzxid = random.nextBoolean() ? czxid : any(random);
    long mtime = random.nextBoolean() ? ctime : any(random);
    long owner = random.nextBoolean() ? 0 : any(random);
    ZnodeTerms terms = terms(random);
    int length = data == null ? 0 : data.length;
    long due =
        ZnodeTerms.dueMillis(terms.expiresAtMillis(), owner == 0 ? terms.ttlMillis() : 0, mtime);
    ZnodeStat stat =
        new ZnodeStat(
            czxid, mzxid, 3, ctime, mtime, version, 4, terms.aversion(), owner, length, 5, due);
    byte[] record = ZnodeRecord.pack(name, stat, terms, data);
    assertThat(ZnodeRecord.stat(record, 3, 4, 5)).isEqualTo(stat);
    assertThat(ZnodeRecord.terms(record)).isEqualTo(terms);
    assertThat(ZnodeRecord.dataLength(record)).isEqualTo(length);
    assertThat(ZnodeRecord.data(record)).isEqualTo(data);
    assertThat(ZnodeRecord.name(record)).isEqualTo(new String(name, UTF_8));
    assertThat(ZnodeRecord.owner(record)).isEqualTo(owner);
    assertThat(ZnodeRecord.czxid(record)).isEqualTo(czxid);
    byte[] changed = ZnodeRecord.changed(record, new byte[] {1}, 9, 77, 78);
    long laterDue =
        ZnodeTerms.dueMillis(terms.expiresAtMillis(), owner == 0 ? terms.ttlMillis() : 0, 78);
    assertThat(ZnodeRecord.stat(changed))
        .isEqualTo(
            new ZnodeStat(
                czxid, 77, czxid, ctime, 78, 9, 0, terms.aversion(), owner, 1, 0, laterDue));
    assertThat(ZnodeRecord.terms(changed)).isEqualTo(terms);
    ZnodeTerms others = terms(random);
    byte[] again = ZnodeRecord.withTerms(changed, others);
    assertThat(ZnodeRecord.terms(again)).isEqualTo(others);
    assertThat(ZnodeRecord.data(again)).isEqualTo(new byte[] {1});
    assertThat(ZnodeRecord.name(changed)).isEqualTo(new String(name, UTF_8));
  }

  @Test
  void usualLeaf_takesFewBytes() {
    byte[] name = "worker-0000012345".getBytes(UTF_8);
    long zxid = 7L << 32 | 1_000_000;
    long time = 1_700_000_000_000L;
    ZnodeStat stat = new ZnodeStat(zxid, zxid, zxid, time, time, 0, 0, 0, 0, 0, 0, 0);
    byte[] record = ZnodeRecord.pack(name, stat, ZnodeTerms.USUAL, new byte[100]);
    assertThat(record).hasSize(1 + 17 + 1 + 4 + 6 + 100);
  }

  private static ZnodeTerms terms(Random random) {
    if (random.nextBoolean()) {
      return ZnodeTerms.USUAL;
    }
    List<Acl> acl = new ArrayList<>();
    int entries = random.nextInt(4);
    for (int i = 0; i < entries; i++) {
      String id = "\u00e9".repeat(random.nextInt(200)) + i;
      acl.add(new Acl(1 + random.nextInt(31), new Identity("digest", id)));
    }
    boolean expires = random.nextBoolean();
    return new ZnodeTerms(
        acl.isEmpty() ? Acl.OPEN : acl,
        random.nextBoolean() ? 0 : random.nextInt(),
        random.nextBoolean() ? 0 : random.nextLong(1L << 40),
        expires ? random.nextLong(1, Long.MAX_VALUE) : 0,
        expires ? random.nextLong(1L << 40) : 0,
        random.nextBoolean());
  }

  private static long any(Random random) {
    return random.nextLong() >> random.nextInt(64);
  }
}
