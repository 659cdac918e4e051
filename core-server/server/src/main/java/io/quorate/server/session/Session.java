package io.quorate.server.session;

import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.XxHash64;
import java.util.ArrayList;
import java.util.List;

/** A session of the table, which changes it in place if no view can see it. */
final class Session {
  private static final long FIELDS_SEED = 0x1B87_3FD2_94E6_0CA5L;
  private static final long ANSWER_SEED = 0x6E52_AB90_C71D_384FL;

  /** Generation in which this object was made. */
  final long stamp;

  final long id;
  final byte[] key;
  final long timeoutMillis;
  final byte[] secretHash;
  final String clientName;

  /** Hash of the fields above. */
  private final long fixedHash;

  long attachZxid;
  long lastNumber;
  long confirmedUpTo;

  /** The answers from number {@code confirmedUpTo + 1} to {@code lastNumber}. */
  private final List<byte[]> answers;

  /** Bytes of all answers. */
  long answerBytes;

  private long answersDigest;

  Session(long stamp, long id, long timeoutMillis, byte[] secretHash, String clientName) {
    this.stamp = stamp;
    this.id = id;
    this.key = SessionPages.key(id);
    this.timeoutMillis = timeoutMillis;
    this.secretHash = secretHash;
    this.clientName = clientName;
    // String.getBytes() would give the same bytes for all unpaired surrogates.
    byte[] name = new ByteWriter(64).putString(clientName).toBytes();
    long hash = XxHash64.mix(timeoutMillis, XxHash64.mix(id, FIELDS_SEED));
    hash = XxHash64.hash(secretHash, 0, secretHash.length, hash);
    this.fixedHash = XxHash64.hash(name, 0, name.length, hash);
    this.attachZxid = id;
    this.answers = new ArrayList<>(0);
  }

  /** A copy for a new generation. */
  Session(long stamp, Session from) {
    this.stamp = stamp;
    id = from.id;
    key = from.key;
    timeoutMillis = from.timeoutMillis;
    secretHash = from.secretHash;
    clientName = from.clientName;
    fixedHash = from.fixedHash;
    attachZxid = from.attachZxid;
    lastNumber = from.lastNumber;
    confirmedUpTo = from.confirmedUpTo;
    answers = new ArrayList<>(from.answers);
    answerBytes = from.answerBytes;
    answersDigest = from.answersDigest;
  }

  /** The answer of a number above {@code confirmedUpTo}, up to {@code lastNumber}. */
  byte[] answer(long number) {
    return answers.get((int) (number - confirmedUpTo - 1));
  }

  /** Adds the answer of the next number. */
  void append(byte[] answer) {
    answers.add(answer);
    lastNumber++;
    answerBytes += answer.length;
    answersDigest += answerHash(lastNumber, answer);
  }

  /** Removes the answers up to a number. If it is above {@code lastNumber}, it becomes the last. */
  void confirm(long number) {
    List<byte[]> confirmed =
        answers.subList(0, (int) (Math.min(number, lastNumber) - confirmedUpTo));
    for (byte[] answer : confirmed) {
      confirmedUpTo++;
      answerBytes -= answer.length;
      answersDigest -= answerHash(confirmedUpTo, answer);
    }
    confirmed.clear();
    confirmedUpTo = number;
    lastNumber = Math.max(lastNumber, number);
  }

  /** What this session adds to the digest. */
  long digestPart() {
    long hash = XxHash64.mix(attachZxid, fixedHash);
    hash = XxHash64.mix(lastNumber, hash);
    return XxHash64.mix(confirmedUpTo, hash) + answersDigest;
  }

  /** Computes {@link #digestPart} from the fields and answers alone. */
  long digestPartAnew() {
    Session anew = new Session(0, id, timeoutMillis, secretHash, clientName);
    anew.attachZxid = attachZxid;
    anew.confirm(confirmedUpTo);
    answers.forEach(anew::append);
    return anew.digestPart();
  }

  SessionInfo info() {
    return new SessionInfo(
        id, timeoutMillis, secretHash, clientName, attachZxid, lastNumber, confirmedUpTo);
  }

  SessionImage image() {
    return new SessionImage(info(), List.copyOf(answers));
  }

  private long answerHash(long number, byte[] answer) {
    long hash = XxHash64.mix(number, XxHash64.mix(id, ANSWER_SEED));
    return XxHash64.hash(answer, 0, answer.length, hash);
  }
}
