package io.quorate.samples.benchmark;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * The steps of the {@link Timeline}. Copies of the classes call {@link Probe} at each step, so the
 * product needs no code for the timeline. Other copies call {@link SickDisk} before each sync.
 */
public final class MethodProbes {
  static final String BEGIN = "calls set";
  static final String END = "returns from set";

  /** Stands in a step for the type of the last message that its thread has encoded or decoded. */
  static final String MESSAGE = "MESSAGE";

  private enum Place {
    ENTRY,
    EXIT,
    /** The entry of a static method that takes a message. */
    ARGUMENT,
    /** The exit of a method that returns a message. */
    RESULT,
    /** The entry of a method that syncs a file. */
    SYNC
  }

  private record Step(String type, String method, Place place, String text) {}

  private static final String BENCHMARK = "io.quorate.samples.benchmark.";
  private static final String CLIENT = "io.quorate.client.";
  private static final String SERVER = "io.quorate.server.";
  private static final String ZOOKEEPER = "org.apache.zookeeper.";

  private static final List<Step> OF_QUORATE =
      List.of(
          entry(BENCHMARK + "QuorateContender$Blocking", "set", BEGIN),
          entry(CLIENT + "ClientCore", "submit", "submits the request"),
          entry(CLIENT + "connection.ServerConnection", "write", "encodes the request"),
          entry(CLIENT + "connection.ServerConnection", "flush", "sends"),
          entry(SERVER + "transport.client.ClientSocket", "channelRead", "has read the request"),
          entry(SERVER + "transport.client.ClientSocket", "deliver", "has decoded the request"),
          entry(SERVER + "request.WritePath", "write", "handles the request"),
          entry(SERVER + "replication.Leader", "propose", "proposes"),
          new Step(
              SERVER + "codec.PeerMessageCodec", "encode", Place.ARGUMENT, "encodes " + MESSAGE),
          entry(SERVER + "transport.peer.NettyPeerTransport", "flush", "sends " + MESSAGE),
          exit(SERVER + "transport.peer.NettyPeerTransport", "flush", "has sent " + MESSAGE),
          new Step(
              SERVER + "codec.PeerMessageCodec", "decode", Place.RESULT, "has read " + MESSAGE),
          entry(SERVER + "node.LogThread", "submit", "wakes the log thread"),
          entry(SERVER + "node.StorageWorker", "execute", "writes the log"),
          entry(SERVER + "storage.file.FileStorage", "sync", "syncs"),
          exit(SERVER + "storage.file.FileStorage", "sync", "has synced"),
          entry(SERVER + "node.Node", "storageDone", "learns of the sync"),
          entry(SERVER + "node.ApplyLoop", "deliver", "knows of the commit"),
          entry(SERVER + "node.ApplyLoop", "apply", "applies"),
          exit(SERVER + "node.ApplyLoop", "apply", "has applied"),
          entry(SERVER + "transport.client.ClientSocket", "flush", "sends the reply"),
          entry(CLIENT + "connection.ServerConnection", "channelRead", "has read the reply"),
          entry(CLIENT + "ClientCall", "complete", "wakes the caller"),
          exit(BENCHMARK + "QuorateContender$Blocking", "set", END));

  private static final List<Step> OF_ZOOKEEPER =
      List.of(
          entry(BENCHMARK + "ZooKeeperContender$Plain", "set", BEGIN),
          entry(ZOOKEEPER + "ClientCnxn$Packet", "createBB", "encodes the request"),
          entry(ZOOKEEPER + "server.NIOServerCnxn", "readRequest", "has read the request"),
          entry(ZOOKEEPER + "server.quorum.Learner", "request", "forwards"),
          entry(
              ZOOKEEPER + "server.quorum.Leader",
              "submitLearnerRequest",
              "has read the forwarded request"),
          entry(ZOOKEEPER + "server.quorum.Leader", "propose", "proposes"),
          entry(
              ZOOKEEPER + "server.quorum.FollowerZooKeeperServer",
              "logRequest",
              "has read the proposal"),
          entry(ZOOKEEPER + "server.persistence.FileTxnSnapLog", "append", "writes the log"),
          entry(ZOOKEEPER + "server.persistence.FileTxnLog", "commit", "syncs"),
          exit(ZOOKEEPER + "server.persistence.FileTxnLog", "commit", "has synced"),
          entry(ZOOKEEPER + "server.quorum.Leader", "processAck", "counts an acknowledgement"),
          entry(ZOOKEEPER + "server.quorum.CommitProcessor", "commit", "knows of the commit"),
          entry(ZOOKEEPER + "server.FinalRequestProcessor", "processRequest", "applies"),
          entry(ZOOKEEPER + "server.NIOServerCnxn", "handleWrite", "sends the reply"),
          entry(ZOOKEEPER + "ClientCnxn$SendThread", "readResponse", "has read the reply"),
          exit(BENCHMARK + "ZooKeeperContender$Plain", "set", END));

  private static final List<Step> SYNCS =
      List.of(
          new Step(SERVER + "storage.file.RealDisk$OpenFile", "sync", Place.SYNC, ""),
          new Step(SERVER + "storage.file.RealDisk", "syncNames", Place.SYNC, ""),
          new Step(ZOOKEEPER + "server.persistence.FileTxnLog", "commit", Place.SYNC, ""));

  private MethodProbes() {}

  private static Step entry(String type, String method, String text) {
    return new Step(type, method, Place.ENTRY, text);
  }

  private static Step exit(String type, String method, String text) {
    return new Step(type, method, Place.EXIT, text);
  }

  /**
   * Writes the classes of a side with their probes to a directory.
   *
   * @param port to which the probes report
   * @throws IOException if a class or a method no longer exists
   */
  static void write(Side side, Path directory, int port) throws IOException {
    Files.writeString(
        Files.createDirectories(directory).resolve(Probe.PORT), Integer.toString(port));
    write(side == Side.QUORATE ? OF_QUORATE : OF_ZOOKEEPER, directory);
  }

  /** Writes the classes of all servers whose syncs a {@link SickDisk} can delay. */
  public static void writeSyncs(Path directory) throws IOException {
    write(SYNCS, directory);
  }

  private static void write(List<Step> steps, Path directory) throws IOException {
    Map<String, List<Step>> byType = steps.stream().collect(Collectors.groupingBy(Step::type));
    for (Map.Entry<String, List<Step>> each : byType.entrySet()) {
      String name = each.getKey().replace('.', '/') + ".class";
      try (InputStream original = MethodProbes.class.getClassLoader().getResourceAsStream(name)) {
        if (original == null) {
          throw new IOException("MethodProbes names a class that does not exist: " + each.getKey());
        }
        Files.createDirectories(directory.resolve(name).getParent());
        Files.write(
            directory.resolve(name), withProbes(new ClassReader(original), each.getValue()));
      }
    }
  }

  private static byte[] withProbes(ClassReader original, List<Step> steps) throws IOException {
    List<Step> missing = new ArrayList<>(steps);
    ClassWriter copy = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    original.accept(
        new ClassVisitor(Opcodes.ASM9, copy) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            List<Step> here = steps.stream().filter(step -> step.method().equals(name)).toList();
            missing.removeAll(here);
            return new Marker(
                super.visitMethod(access, name, descriptor, signature, exceptions), here);
          }
        },
        0);
    if (!missing.isEmpty()) {
      throw new IOException("MethodProbes names methods that do not exist: " + missing);
    }
    return copy.toByteArray();
  }

  /** Adds the calls of {@link Probe#hit} to one method. */
  private static final class Marker extends MethodVisitor {
    private final List<Step> steps;

    Marker(MethodVisitor copy, List<Step> steps) {
      super(Opcodes.ASM9, copy);
      this.steps = steps;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      mark(Place.ENTRY);
      mark(Place.ARGUMENT);
      if (steps.stream().anyMatch(step -> step.place() == Place.SYNC)) {
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC, Type.getInternalName(SickDisk.class), "beforeSync", "()V", false);
      }
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
        mark(Place.EXIT);
        mark(Place.RESULT);
      }
      super.visitInsn(opcode);
    }

    private void mark(Place place) {
      for (Step step : steps) {
        if (step.place() == place) {
          switch (place) {
            case ARGUMENT -> super.visitVarInsn(Opcodes.ALOAD, 0);
            case RESULT -> super.visitInsn(Opcodes.DUP);
            default -> super.visitInsn(Opcodes.ACONST_NULL);
          }
          super.visitLdcInsn(step.text());
          super.visitMethodInsn(
              Opcodes.INVOKESTATIC,
              Type.getInternalName(Probe.class),
              "hit",
              "(Ljava/lang/Object;Ljava/lang/String;)V",
              false);
        }
      }
    }
  }
}
