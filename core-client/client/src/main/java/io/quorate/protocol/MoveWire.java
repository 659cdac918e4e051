package io.quorate.protocol;

import com.google.protobuf.ByteString;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.wire.Wire;
import java.util.ArrayList;
import java.util.List;

/** Converts a move and its result to protobuf messages and back. */
final class MoveWire {
  private MoveWire() {}

  static Wire.Move.Builder toWire(WriteOp.Move move) {
    Wire.Move.Builder wire =
        Wire.Move.newBuilder()
            .setFrom(move.path())
            .setTo(move.to())
            .setLimit(move.limit())
            .setOnlyDue(move.onlyDue())
            .setDropChars(move.dropChars())
            .setPrefix(move.prefix())
            .setWithData(move.withData())
            .setMarker(move.marker().wireNumber())
            .setMarkerPath(move.markerPath());
    for (WriteOp.Move.Range range : move.ranges()) {
      wire.addRanges(
          Wire.NameRange.newBuilder().setPrefix(range.prefix()).setBefore(range.before()));
    }
    return move.dueAfterMillis() == WriteOp.Move.KEEPS_TIME
        ? wire
        : wire.setDueAfterMillis(move.dueAfterMillis());
  }

  static WriteOp.Move fromWire(Wire.Move move) throws ProtocolException {
    WireValues.atMost(WriteOp.Move.RANGES_MAX, move.getRangesCount(), "ranges of a move");
    List<WriteOp.Move.Range> ranges = new ArrayList<>(move.getRangesCount());
    for (Wire.NameRange range : move.getRangesList()) {
      ranges.add(new WriteOp.Move.Range(range.getPrefix(), range.getBefore()));
    }
    return new WriteOp.Move(
        move.getFrom(),
        move.getTo(),
        move.getLimit(),
        ranges,
        move.getOnlyDue(),
        move.getDropChars(),
        move.getPrefix(),
        move.hasDueAfterMillis()
            ? WireValues.atLeast(0, move.getDueAfterMillis(), "due_after_millis")
            : WriteOp.Move.KEEPS_TIME,
        move.getWithData(),
        WireValues.known(WriteOp.Move.Marker::ofWireNumber, move.getMarker()),
        move.getMarkerPath());
  }

  static Wire.Moved.Builder toWire(OpResult.Moved moved) {
    Wire.Moved.Builder wire =
        Wire.Moved.newBuilder()
            .setTimeMillis(moved.timeMillis())
            .setBlocked(moved.blocked())
            .addAllRemaining(moved.remaining());
    for (OpResult.Moved.Child child : moved.children()) {
      wire.addChildren(
          Wire.MovedChild.newBuilder()
              .setName(child.name())
              .setCtimeMillis(child.ctimeMillis())
              .setData(ByteString.copyFrom(child.data())));
    }
    return wire;
  }

  static OpResult.Moved fromWire(Wire.Moved moved) {
    List<OpResult.Moved.Child> children = new ArrayList<>(moved.getChildrenCount());
    for (Wire.MovedChild child : moved.getChildrenList()) {
      children.add(
          new OpResult.Moved.Child(
              child.getName(), child.getCtimeMillis(), child.getData().toByteArray()));
    }
    return new OpResult.Moved(
        moved.getTimeMillis(), moved.getBlocked(), children, List.copyOf(moved.getRemainingList()));
  }
}
