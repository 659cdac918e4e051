package io.quorate.server.http;

import io.quorate.client.Op;
import io.quorate.data.ZnodeStat;
import io.quorate.server.web.HttpProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The conditions and the answer of a write to a znode or a configuration. */
final class Write {
  record Written(String path, String revision, int version) {
    static Written of(String path, ZnodeRevision revision) {
      return new Written(path, revision.toString(), revision.version());
    }
  }

  private Write() {}

  /** Returns the operations that check the guard of a request; none if it has no guard. */
  static List<Op> guardOf(Parameters in) {
    Parameters grant = in.has("guard") ? in.object("guard") : null;
    return grant == null ? List.of() : List.of(Op.guard(grant.path("znode"), grant.fencingToken()));
  }

  /** Fails unless a znode has the revision that the request names, if it names one. */
  static void checkRevision(Parameters in, String path, @Nullable ZnodeStat found) {
    String revision = ZnodeRevision.textOf(found);
    if (in.has("ifRevision") && !in.text("ifRevision").equals(revision)) {
      throw HttpProblem.Code.REVISION_MISMATCH.because(
          "Expected the revision %s of %s, found %s. Read it again.",
          in.text("ifRevision"), path, revision);
    }
  }
}
