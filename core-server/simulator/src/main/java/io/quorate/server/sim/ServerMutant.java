package io.quorate.server.sim;

import io.quorate.server.mutant.Mutant;
import java.util.List;

/**
 * A deliberate bug in the server, which the simulator must find.
 *
 * @param preset the faults that find it with the fewest seeds
 */
record ServerMutant(Mutant mutant, Preset preset) {
  private static final String SERVER = "core-server/server/src/main/java/io/quorate/server/";
  private static final String REPLICATION = SERVER + "replication/";
  private static final String STATE = SERVER + "statemachine/";
  private static final String STORAGE = SERVER + "storage/file/";

  /** The first twelve are mistakes that have lost data in other systems. */
  static final List<ServerMutant> ALL =
      List.of(
          mutation(
              "ack-before-fsync",
              REPLICATION + "Follower.java",
              "stream ? node.log.durableZxid() : Zxid.NONE",
              "stream ? node.log.lastZxid() : Zxid.NONE",
              Preset.CRASH),
          mutation(
              "epoch-before-history",
              REPLICATION + "Follower.java",
              "stream ? node.log.durableZxid() : Zxid.NONE",
              "stream ? Math.max(node.log.durableZxid(), epochZxid()) : Zxid.NONE",
              Preset.SYNC_STORM),
          mutation(
              "diff-by-range",
              REPLICATION + "SyncPlan.java",
              "if (leader.contains(position.lastZxid(), position.lastHash())) {",
              """
              if (position.lastZxid() >= leader.baseZxid()
                  && position.lastZxid() <= leader.lastZxid()) {
              """,
              Preset.CRASH),
          mutation(
              "position-from-memory",
              REPLICATION + "NodeState.java",
              "return storage.logWrites() == 0;",
              "return true;",
              Preset.SLOW_DISK),
          mutation(
              "snapshot-labelled-late",
              SERVER + "node/SnapshotCoordinator.java",
              "port.write(agreed.view(), agreed.meta());",
              """
              port.write(
                  agreed.view(),
                  replica.snapshotMetaAt(
                      state.appliedZxid(),
                      state.logTimeMillis(),
                      agreed.view().version(),
                      agreed.view().digest()));
              """,
              Preset.CRASH),
          mutation(
              "stale-completion",
              REPLICATION + "Replica.java",
              "markDurable(appended.lastZxid())",
              "markDurable(node.log.lastZxid())",
              Preset.SLOW_DISK),
          mutation(
              "hole-in-cache",
              REPLICATION + "LogView.java",
              "      cache.add(entry);\n",
              """
              if (Zxid.epoch(entry.zxid()) == Zxid.epoch(committedZxid)) {
                cache.add(entry);
              }
              """,
              Preset.CRASH),
          mutation(
              "damage-skipped-on-load",
              STORAGE + "DamageVerdict.java",
              "return entry != Content.INTACT ? HOLE :",
              "return entry != Content.INTACT ? END :",
              Preset.ROT),
          mutation(
              "directory-unsynced",
              STORAGE + "FileStorage.java",
              "    this.disk = disk;\n",
              """
              this.disk =
                  new ForwardingDisk(disk) {
                    @Override
                    public void syncDirectory(String name) {}
                  };
              """,
              Preset.CRASH),
          mutation(
              "sync-retried",
              STORAGE + "LogSegment.java",
              "    file.sync();\n    Identifier.write(",
              """
              try {
                file.sync();
              } catch (IOException e) {
                file.sync();
              }
              Identifier.write(\
              """,
              Preset.DISK),
          mutation(
              "wiped-node-votes",
              REPLICATION + "Membership.java",
              "    return false;\n  }\n\n  public int voterCount() {",
              "    return isVoter(id);\n  }\n\n  public int voterCount() {",
              Preset.DISK),
          new ServerMutant(
              new Mutant(
                      "proposes-after-ack",
                      REPLICATION + "Followers.java",
                      "follower.sentHash, commit, batch));",
                      """
                      follower.sentHash, commit,
                          batch.stream()
                              .filter(
                                  entry ->
                                      entry.zxid() <= Zxid.of(epoch, 0)
                                          || !unacknowledged.contains(follower.peer))
                              .toList()));
                      """)
                  .and(
                      "  void heard(FollowerProgress follower) {\n",
                      """
                      private final java.util.Set<Integer> unacknowledged = new java.util.HashSet<>();

                      void heard(FollowerProgress follower) {
                        if (follower.matchedZxid >= Zxid.of(epoch, 0)) {
                          unacknowledged.remove(follower.peer);
                        }
                      """)
                  .and(
                      "    node.emit(new Effect.Synced(",
                      "    unacknowledged.add(follower.peer);\n    node.emit(new Effect.Synced("),
              Preset.CRASH),
          mutation(
              "cut-too-deep",
              REPLICATION + "SyncPlan.java",
              "return cutTo(leader, ours);",
              "return cutTo(leader, leader.floor(Math.max(leader.baseZxid(),"
                  + " position.floorZxid())));",
              Preset.CRASH),
          mutation(
              "ephemeral-index-not-rebuilt",
              STATE + "StateBuilder.java",
              "      state.sessions.ephemerals().add(owner, path);\n",
              "",
              Preset.CRASH),
          mutation(
              "ended-sessions-go-on",
              STATE + "StateMachine.java",
              "ApplyResult write(long zxid, long timeMillis, Command.Write write) {\n",
              """
              ApplyResult write(long zxid, long timeMillis, Command.Write write) {
                if (session(write.sessionId()) == null) {
                  Operations.apply(new ApplyContext(this, zxid, timeMillis, Requester.ENSEMBLE), write.op());
                }
              """,
              Preset.SESSION),
          new ServerMutant(
              new Mutant(
                      "read-index-reused",
                      REPLICATION + "Leader.java",
                      "new Message.ConfirmReply(epoch, confirmed.token(), answer)",
                      """
                      new Message.ConfirmReply(
                          epoch,
                          confirmed.token(),
                          java.util.Objects.requireNonNullElse(
                              lastIndex.put(confirmed.peer(), answer), answer))
                      """)
                  .and(
                      "  private long nextHeartbeatNanos;\n",
                      """
                      private long nextHeartbeatNanos;
                      private final java.util.Map<Integer, Confirmation> lastIndex =
                          new java.util.TreeMap<>();
                      """),
              Preset.DISK),
          mutation(
              "watch-from-servers-zxid",
              SERVER + "request/Resumptions.java",
              "sinceZxid = request.sinceZxid();",
              "sinceZxid = applied.zxid();",
              Preset.SESSION),
          mutation(
              "no-check-quorum",
              REPLICATION + "Leader.java",
              "if (!quorum.heard()) {",
              "if (false) {",
              Preset.NET),
          mutation(
              "multi-in-parts",
              STATE + "Operations.java",
              "failure) {\n        context.takeBack();",
              "failure) {\n        context.keep();",
              Preset.CALM),
          mutation(
              "parents-of-a-failed-create",
              STATE + "Operations.java",
              "op.parents() == 0 && ",
              "",
              Preset.CALM),
          mutation(
              "move-in-parts",
              STATE + "Operations.java",
              " && !(op instanceof WriteOp.Move);",
              ";",
              Preset.CALM),
          mutation(
              "move-takes-a-child-early",
              STATE + "MovableChildren.java",
              "NameStamps.timeOf(name) > nowMillis",
              "NameStamps.timeOf(name) > nowMillis + 500",
              Preset.CALM),
          mutation(
              "search-skips-a-range",
              STATE + "MovableChildren.java",
              "prefix.compareTo(gapStart) >= (hasPassed ? 1 : 0)",
              "true",
              Preset.CALM),
          mutation(
              "version-raised-too-early",
              SERVER + "divergence/DigestExchange.java",
              "knownVersions.getOrDefault(member.id(), 0)",
              "knownVersions.getOrDefault(member.id(), known)",
              Preset.DIVERGENCE),
          mutation(
              "version-raised-unasked",
              SERVER + "divergence/DigestExchange.java",
              "int requested = port.requestedVersion();",
              "int requested = known;",
              Preset.DIVERGENCE),
          mutation(
              "new-operation-before-finalize",
              SERVER + "request/WritePath.java",
              "if (needed > inForce) {",
              "if (false) {",
              Preset.DIVERGENCE),
          mutation(
              "purge-by-name",
              STORAGE + "SnapshotStore.java",
              "intact < kept && snapshot.getValue().verified() != null;",
              "intact < kept;",
              Preset.ROT),
          mutation(
              "sequence-from-child-count",
              STATE + "Operations.java",
              "sequence(parentFound.creations())",
              "sequence(parentFound.childCount())",
              Preset.CALM),
          new ServerMutant(
              new Mutant(
                      "counter-overflows",
                      REPLICATION + "Leader.java",
                      "Zxid.counter(zxid) >= node.config.limits().counterMax()",
                      "epoch < 0")
                  .and(
                      "node.log.lastZxid() + count, commands",
                      "Zxid.counter(node.log.lastZxid()) < node.config.limits().counterMax() ?"
                          + " node.log.lastZxid() + count : Zxid.of(epoch + 1, count - 1),"
                          + " commands"),
              Preset.LIMITS),
          mutation(
              "time-by-wall-clock",
              SERVER + "node/ReplicaDriver.java",
              "long nowNanos = ports.clock().monotonicNanos();",
              "long nowNanos = ports.clock().wallMillis() * 1_000_000;",
              Preset.CLOCK),
          mutation(
              "truncate-failure-ignored",
              STORAGE + "FileStorage.java",
              "          history().log().truncateAfter(afterZxid);\n",
              """
              if (afterZxid % 2 == 0) {
                history().log().truncateAfter(afterZxid);
              }
              """,
              Preset.SYNC_STORM),
          mutation(
              "older-snapshot-installed",
              REPLICATION + "SyncPlan.java",
              "return plan == null || pastRepair ?",
              "return plan == null || (plan.kind() == Kind.DIFF && snapshotZxid != Zxid.NONE) ?",
              Preset.CRASH),
          mutation(
              "damaged-server-leads",
              REPLICATION + "LogView.java",
              "return holes.isEmpty();",
              "return true;",
              Preset.ROT),
          mutation(
              "vote-forgotten",
              STORAGE + "FileStorage.java",
              "          file.save(file.current().with(hardState));\n",
              """
              HardState before = file.current().hardState();
              if (before == null
                  || before.incarnation() != hardState.incarnation()
                  || !java.util.Objects.equals(before.membership(), hardState.membership())) {
                file.save(file.current().with(hardState));
              }
              """,
              Preset.CRASH),
          mutation(
              "superblock-unsynced",
              STORAGE + "SuperblockFile.java",
              "      file.sync();\n      staleSlot =",
              "      staleSlot =",
              Preset.CRASH),
          new ServerMutant(
              new Mutant(
                      "observer-counts",
                      REPLICATION + "LeaderQuorum.java",
                      "return Majority.reachedByMajority(Arrays.copyOf(reached, voters));",
                      """
                      Arrays.sort(reached);
                      return reached[reached.length - node.membership().majority()];
                      """)
                  .and("if (member.voter()) {", "if (member.id() > 0) {")
                  .and(
                      "return !followers.hasLostData(member.id())",
                      "return !member.voter() || !followers.hasLostData(member.id())"),
              Preset.NET),
          mutation(
              "follower-commits-alone",
              REPLICATION + "FollowerQuorum.java",
              "return Math.min(atFollowers, ack.durableZxid());",
              "return atFollowers;",
              Preset.SLOW_DISK),
          mutation(
              "follower-needs-no-peer",
              REPLICATION + "FollowerQuorum.java",
              "Majority.reachedBy(ack.majority() - 1, durable)",
              "Majority.reachedBy(1, durable)",
              Preset.SLOW_DISK),
          mutation(
              "leader-ack-before-fsync",
              REPLICATION + "Leader.java",
              "long durableZxid = node.log.durableZxid();",
              "long durableZxid = node.log.lastZxid();",
              Preset.SLOW_DISK),
          mutation(
              "read-misses-followers-commit",
              REPLICATION + "Leader.java",
              "Math.max(zxid, acknowledgedZxid)",
              "zxid",
              Preset.NET),
          mutation(
              "read-without-round",
              REPLICATION + "Leader.java",
              "rounds.confirm(quorum.round(rounds),",
              "rounds.confirm(rounds.begun(),",
              Preset.NET),
          mutation(
              "commit-waits-for-own-disk",
              REPLICATION + "Follower.java",
              "node.log.intactZxid()",
              "node.log.durableZxid()",
              Preset.SICK_DISK),
          mutation(
              "late-server-keeps-clients",
              REPLICATION + "Replica.java",
              "return node.role().isBehind();",
              "return false;",
              Preset.SICK_DISK),
          mutation(
              "leader-yields-to-nobody",
              REPLICATION + "LeaderQuorum.java",
              "hasWritten(member, sinceNanos) && isFast(member)",
              "!isSelf(member)",
              Preset.SICK_DISK),
          mutation(
              "all-pings-wait-for-one-expiry",
              REPLICATION + "Confirmation.java",
              "ending.contains(sessionId) ?",
              "true ?",
              Preset.SICK_DISK),
          mutation(
              "election-outruns-its-votes",
              REPLICATION + "Looking.java",
              "&& node.hardState.isSaving();",
              "&& false;",
              Preset.SICK_DISK),
          mutation(
              "lost-session-stays",
              SERVER + "request/RequestAdmission.java",
              "gate.endLost(end);",
              "",
              Preset.SICK_DISK),
          mutation(
              "snapshot-ahead-of-log",
              SERVER + "node/SnapshotCoordinator.java",
              "Math.min(agreedZxid, replica.status().durableZxid())",
              "agreedZxid",
              Preset.SLOW_DISK),
          mutation(
              "answer-before-events",
              SERVER + "request/Replies.java",
              "return fanOut.isOpen() || applied.isApplying();",
              "return applied.isApplying();",
              Preset.NET),
          mutation(
              "compare-skipped",
              REPLICATION + "StateDigest.java",
              "return digest == other.digest && version == other.version;",
              "return true;",
              Preset.DIVERGENCE),
          new ServerMutant(
              new Mutant(
                      "rebuild-from-newest",
                      SERVER + "divergence/DigestExchange.java",
                      "    return agreedZxid;\n",
                      "    return Long.MAX_VALUE;\n")
                  .and("Math.max(agreedZxid, loadedZxid)", "Long.MAX_VALUE"),
              Preset.DIVERGENCE),
          mutation(
              "minority-goes-on",
              SERVER + "divergence/DigestExchange.java",
              "if (own.isSameState(expected)) {",
              "if (true) {",
              Preset.DIVERGENCE),
          mutation(
              "version-not-raised",
              SERVER + "node/ApplyLoop.java",
              "entry.timeMillis(), command);",
              """
              entry.timeMillis(),
                  command instanceof Command.RaiseVersion ? new Command.RaiseVersion(0) : command);
              """,
              Preset.DIVERGENCE),
          mutation(
              "due-by-own-clock",
              SERVER + "node/ApplyLoop.java",
              "live.apply(zxid, timeMillis,",
              """
              live.apply(zxid,
                  command instanceof Command.Sweep ? ports.clock().wallMillis() : timeMillis,
              """,
              Preset.SESSION),
          mutation(
              "names-forgotten",
              STATE + "StateMachine.java",
              "new Requester(write.sessionId(), write.identities(),",
              "new Requester(write.sessionId(), List.of(),",
              Preset.CALM),
          mutation(
              "sweep-without-second-read",
              STATE + "Operations.java",
              """
              if (stat.czxid() == target.czxid()
                        && stat.mzxid() == target.mzxid()
                        && stat.cversion() == target.cversion()
                        && due == target.dueMillis()
                        && (found
              """
                  .strip(),
              "if ((found",
              Preset.NET),
          mutation(
              "container-without-second-read",
              STATE + "Operations.java",
              "if (stat.czxid() == target.czxid()",
              "if (found.isContainer() || stat.czxid() == target.czxid()",
              Preset.CALM),
          new ServerMutant(
              new Mutant(
                      "sweeps-early",
                      STATE + "StateMachine.java",
                      "lifetimes.dueAt(timeMillis, max)",
                      "lifetimes.dueAt(timeMillis + 100, max)")
                  .and("lifetimes.advanceTimers(nowMillis, commandsAreNew);", "")
                  .and(
                      "new ApplyContext(this, zxid, timeMillis, Requester.ENSEMBLE);\n"
                          + "        Operations.sweep",
                      "new ApplyContext(this, zxid, timeMillis + 100, Requester.ENSEMBLE);\n"
                          + "        Operations.sweep"),
              Preset.CALM),
          mutation(
              "expiry-counts-as-leaving",
              STATE + "MissingZnodes.java",
              "!hasExpired || !canBeMissed(found)",
              "true",
              Preset.SESSION),
          mutation(
              "quota-not-enforced",
              STATE + "QuotaIndex.java",
              "          count.requireWithin(found.countHard());\n",
              "",
              Preset.CALM),
          mutation(
              "protection-accepts-any-label",
              STATE + "Protections.java",
              "rule.kinds().contains(label.name())",
              "label.isValid()",
              Preset.CALM),
          mutation(
              "subtree-history-ignored",
              STATE + "HistoryStore.java",
              "return above != null;",
              "return false;",
              Preset.CALM),
          mutation(
              "attachment-unsigned-after-set",
              STATE + "Operations.java",
              "data = AttachmentRules.sign(context, op, found, found.acl());",
              "data = new Attachments.Signed(\"\", data).encode();",
              Preset.CALM),
          mutation(
              "abandoned-attach-cuts",
              SERVER + "session/SessionTable.java",
              "requireAttached(id, lastAttachZxid);",
              "",
              Preset.NET),
          mutation(
              "abandoned-attach-repeated",
              SERVER + "request/SessionGate.java",
              "if (connection == null) {\n        return null;",
              """
              if (connection == null) {
                if (command.origin() == nodeId
                    && failure.code() == ErrorCode.SESSION_MOVED
                    && takesSessions()) {
                  long id = command.sessionId();
                  long last = applied.machine().session(id).attachZxid();
                  proposals.add(
                      new Command.AttachSession(nodeId, ++lastTag, id, last, command.secretHash(), null));
                }
                return null;
              """,
              Preset.NET),
          mutation(
              "no-room-for-attaches",
              SERVER + "transport/client/ConnectionRoom.java",
              "reserve.tryEnter(address) ?",
              "false ?",
              Preset.CROWD),
          mutation(
              "sessions-outgrow-servers",
              SERVER + "request/SessionGate.java",
              "servers == 1",
              "true",
              Preset.CROWD),
          mutation(
              "history-floor-ignored",
              SERVER + "watch/ChangeHistory.java",
              "return floor <= zxid;",
              "return true;",
              Preset.SESSION),
          mutation(
              "events-unfiltered",
              SERVER + "request/RequestPath.java",
              "connection != null && Access.allows(acl, Acl.READ, connection.identities())",
              "connection != null",
              Preset.CALM),
          mutation(
              "contents-without-permission",
              SERVER + "request/EventContents.java",
              "read(op, connection.caller())",
              "read(op)",
              Preset.CALM),
          mutation(
              "part-of-the-names",
              SERVER + "request/EventContents.java",
              "Children(path, \"\", NAMES_MAX)",
              "Children(path, \"\", 2)",
              Preset.CALM),
          mutation(
              "next-entry-too-soon",
              SERVER + "request/Replies.java",
              "    return fanOut.isOpen() || !resumptions.isEmpty();\n",
              "    return false;\n",
              Preset.CALM),
          mutation(
              "own-clients-unheard",
              SERVER + "node/Node.java",
              "duties.touched(proposals.takeHeardSessions());",
              "proposals.takeHeardSessions();",
              Preset.SESSION),
          mutation(
              "old-copy-counts",
              REPLICATION + "Membership.java",
              "    return false;\n  }\n\n  public int voterCount() {",
              "    return incarnations.size() > 1 && isVoter(id);\n"
                  + "  }\n\n"
                  + "  public int voterCount() {",
              Preset.DAMAGE),
          mutation(
              "restart-counts-as-wipe",
              REPLICATION + "Membership.java",
              "for (long incarnation : incarnations) {",
              "for (long incarnation : incarnations.subList(incarnations.size() - 1,"
                  + " incarnations.size())) {",
              Preset.CRASH),
          mutation(
              "two-voters-in-one-step",
              REPLICATION + "Reconfiguration.java",
              "(member.voter() ? members : removed).add(member);",
              "removed.add(member.demoted());",
              Preset.CALM),
          new ServerMutant(
              new Mutant(
                      "step-before-commit",
                      REPLICATION + "Leader.java",
                      "Math.max(epochZxid(), node.membership().zxid());",
                      "epochZxid();")
                  .and(" && request.appliedZxid() >= node.membership().zxid()", ""),
              Preset.SLOW_DISK),
          mutation(
              "majority-of-configured-members",
              REPLICATION + "Looking.java",
              "new VoteTally(asked.voterCount());",
              "new VoteTally(node.config.configured().voterCount());",
              Preset.NET),
          new ServerMutant(
              new Mutant(
                      "learner-promoted-at-once",
                      REPLICATION + "Reconfiguration.java",
                      "        .filter(this::hasWorkingMajority)\n",
                      "")
                  .and(
                      "wanted.isVoter(member.id()) && hasCaughtUp(member)",
                      "wanted.isVoter(member.id())"),
              Preset.CALM),
          mutation(
              "demoted-leader-leads-on",
              REPLICATION + "Leader.java",
              "if (!node.isVoter() && ",
              "if (false && ",
              Preset.CALM),
          mutation(
              "removed-server-goes-on",
              REPLICATION + "Replica.java",
              "if (stopsAsRemoved()) {",
              "if (false) {",
              Preset.CALM),
          mutation(
              "newcomer-trusts-old-members",
              REPLICATION + "Unfounded.java",
              "if (member.membership().reconfigured() || unlisted) {",
              "if (unlisted) {",
              Preset.CALM),
          mutation(
              "stale-list-founds-at-once",
              REPLICATION + "Unfounded.java",
              "hasListened(node) && ",
              "",
              Preset.CALM),
          mutation(
              "deaf-server-founds",
              REPLICATION + "Unfounded.java",
              "node.listening.nanos() >=",
              "node.now() >=",
              Preset.CALM),
          mutation(
              "pause-counts-as-listening",
              REPLICATION + "ListeningTime.java",
              "begun && gapNanos < GAP_NANOS_MAX ? nanos + Math.min(gapNanos, STEP_NANOS_MAX)",
              "begun ? nanos + gapNanos",
              Preset.CALM),
          mutation(
              "snapshot-repairs-nothing",
              REPLICATION + "LogRepair.java",
              "node.snapshotRepair.ask(from);",
              "",
              Preset.CALM),
          mutation(
              "repair-drops-later-entries",
              REPLICATION + "SnapshotRepair.java",
              "staging.joinHistory();",
              "staging.becomeHistory();",
              Preset.CALM),
          mutation(
              "learner-removal-confirmed-early",
              SERVER + "members/MembersZnode.java",
              "committed.zxid() > list.version()",
              "true",
              Preset.CALM),
          mutation(
              "voter-removal-confirmed-early",
              SERVER + "members/MembersZnode.java",
              "!one.voter() || wanted.isVoter(one.id())",
              "true",
              Preset.CALM),
          mutation(
              "second-ensemble-goes-on",
              REPLICATION + "Rivals.java",
              "node.hardState.learn(node.committed().dissolved());",
              "",
              Preset.CALM),
          mutation(
              "first-ensemble-stays-below",
              REPLICATION + "Rivals.java",
              "continueAbove(rival.epoch(), peer);",
              "",
              Preset.CALM),
          mutation(
              "epoch-chosen-by-restore",
              REPLICATION + "Unfounded.java",
              "Math.max(epoch + 1, byClock)",
              "node.log.isEmpty() ? Math.max(epoch + 1, byClock) : epoch + 1",
              Preset.CALM),
          mutation(
              "change-overwrites-change",
              SERVER + "members/MemberChanges.java",
              "membersZnode.znode().stat().version());",
              "WriteOp.ANY_VERSION);",
              Preset.SLOW_DISK));

  private static ServerMutant mutation(
      String name, String file, String right, String wrong, Preset preset) {
    return new ServerMutant(new Mutant(name, file, right, wrong), preset);
  }

  static ServerMutant of(String name) {
    return ALL.stream()
        .filter(mutation -> mutation.mutant().name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no such mistake: " + name));
  }

  @Override
  public String toString() {
    return mutant.name();
  }
}
