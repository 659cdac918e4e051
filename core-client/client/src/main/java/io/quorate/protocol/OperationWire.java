package io.quorate.protocol;

import com.google.protobuf.ByteString;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.wire.Wire;
import java.util.ArrayList;
import java.util.List;

/** Converts operations and their results to protobuf messages and back. */
final class OperationWire {
  /** More do not fit into the log. An empty entry takes two bytes, but fifty after decoding. */
  private static final int ACL_ENTRIES_MAX = Framing.BODY_BYTES_MAX / 12;

  private OperationWire() {}

  // --- operations --------------------------------------------------------------------------------

  static Wire.WriteOp toWire(WriteOp op) {
    Wire.WriteOp.Builder wire = Wire.WriteOp.newBuilder();
    switch (op.kind()) {
      case CREATE -> {
        WriteOp.Create create = (WriteOp.Create) op;
        Wire.Create.Builder builder =
            Wire.Create.newBuilder()
                .setPath(create.path())
                .setMode(create.mode().wireNumber())
                .setTtlMillis(create.ttlMillis())
                .setExpireAfterMillis(create.expireAfterMillis())
                .setParents(create.parents());
        if (!create.inheritsAcl()) {
          builder.addAllAcl(toWire(create.acl())).setAclEmpty(create.acl().isEmpty());
        }
        byte[] data = create.data();
        if (data != null) {
          builder.setData(ByteString.copyFrom(data));
        }
        wire.setCreate(builder);
      }
      case DELETE -> {
        WriteOp.Delete delete = (WriteOp.Delete) op;
        wire.setDelete(
            Wire.Delete.newBuilder()
                .setPath(delete.path())
                .setExpectedVersion(delete.expectedVersion()));
      }
      case SET_DATA -> {
        WriteOp.SetData set = (WriteOp.SetData) op;
        Wire.SetData.Builder builder =
            Wire.SetData.newBuilder().setPath(set.path()).setExpectedVersion(set.expectedVersion());
        byte[] data = set.data();
        if (data != null) {
          builder.setData(ByteString.copyFrom(data));
        }
        wire.setSetData(builder);
      }
      case CHECK_VERSION -> {
        WriteOp.CheckVersion check = (WriteOp.CheckVersion) op;
        wire.setCheckVersion(
            Wire.CheckVersion.newBuilder()
                .setPath(check.path())
                .setExpectedVersion(check.expectedVersion()));
      }
      case CHECK_CZXID -> {
        WriteOp.CheckCzxid check = (WriteOp.CheckCzxid) op;
        wire.setCheckCzxid(
            Wire.CheckCzxid.newBuilder()
                .setPath(check.path())
                .setExpectedCzxid(check.expectedCzxid()));
      }
      case MULTI -> {
        Wire.Multi.Builder builder = Wire.Multi.newBuilder();
        for (WriteOp inner : ((WriteOp.Multi) op).ops()) {
          builder.addOps(toWire(inner));
        }
        wire.setMulti(builder);
      }
      case SET_ACL -> {
        WriteOp.SetAcl set = (WriteOp.SetAcl) op;
        wire.setSetAcl(
            Wire.SetAcl.newBuilder()
                .setPath(set.path())
                .addAllAcl(toWire(set.acl()))
                .setExpectedAversion(set.expectedAversion()));
      }
      case SET_EXPIRY -> {
        WriteOp.SetExpiry set = (WriteOp.SetExpiry) op;
        wire.setSetExpiry(
            Wire.SetExpiry.newBuilder()
                .setPath(set.path())
                .setExpireAfterMillis(set.expireAfterMillis()));
      }
      case KEEP_HISTORY -> {
        WriteOp.KeepHistory keep = (WriteOp.KeepHistory) op;
        wire.setKeepHistory(
            Wire.KeepHistory.newBuilder()
                .setPath(keep.path())
                .setLevels(keep.levels())
                .setAfter(keep.after())
                .setRestores(keep.restores()));
      }
      case START_HISTORY -> wire.setStartHistory(Wire.StartHistory.newBuilder().setPath(op.path()));
      case LABEL -> {
        WriteOp.Label label = (WriteOp.Label) op;
        wire.setLabel(
            Wire.Label.newBuilder()
                .setPath(label.path())
                .setKind(label.name())
                .setText(label.text()));
      }
      case PURGE_HISTORY -> wire.setPurgeHistory(Wire.PurgeHistory.newBuilder().setPath(op.path()));
      case CREATE_STAMPED -> {
        WriteOp.CreateStamped create = (WriteOp.CreateStamped) op;
        Wire.CreateStamped.Builder builder =
            Wire.CreateStamped.newBuilder()
                .setTemplate(create.path())
                .setAfterMillis(create.afterMillis())
                .setNotBeforeMillis(create.notBeforeMillis());
        byte[] data = create.data();
        wire.setCreateStamped(data == null ? builder : builder.setData(ByteString.copyFrom(data)));
      }
      case CHECK_SIZE -> {
        WriteOp.CheckSize check = (WriteOp.CheckSize) op;
        wire.setCheckSize(
            Wire.CheckSize.newBuilder()
                .setPath(check.path())
                .setDescendantsMax(check.descendantsMax())
                .setBytesMax(check.bytesMax()));
      }
      case MOVE -> wire.setMove(MoveWire.toWire((WriteOp.Move) op));
      case READ -> wire.setRead(toWire(((WriteOp.Read) op).op()));
    }
    return wire.build();
  }

  static WriteOp fromWire(Wire.WriteOp op) throws ProtocolException {
    List<Wire.WriteOp> ops = op.hasMulti() ? op.getMulti().getOpsList() : List.of(op);
    int entries = 0;
    for (Wire.WriteOp each : ops) {
      entries += each.getCreate().getAclCount() + each.getSetAcl().getAclCount();
    }
    WireValues.atMost(ACL_ENTRIES_MAX, entries, "entries of access control lists");
    return fromWire(op, true);
  }

  private static WriteOp fromWire(Wire.WriteOp op, boolean multiAllowed) throws ProtocolException {
    return switch (op.getOpCase()) {
      case CREATE -> {
        Wire.Create create = op.getCreate();
        yield new WriteOp.Create(
            create.getPath(),
            create.hasData() ? create.getData().toByteArray() : null,
            WireValues.known(CreateMode::ofWireNumber, create.getMode()),
            aclFromWire(create.getAclList()),
            WireValues.atLeast(0, create.getTtlMillis(), "ttl_millis"),
            WireValues.atLeast(0, create.getExpireAfterMillis(), "expire_after_millis"),
            create.getAclCount() == 0 && !create.getAclEmpty(),
            create.getParents());
      }
      case DELETE ->
          new WriteOp.Delete(op.getDelete().getPath(), op.getDelete().getExpectedVersion());
      case SET_DATA ->
          new WriteOp.SetData(
              op.getSetData().getPath(),
              op.getSetData().hasData() ? op.getSetData().getData().toByteArray() : null,
              op.getSetData().getExpectedVersion());
      case CHECK_VERSION ->
          new WriteOp.CheckVersion(
              op.getCheckVersion().getPath(), op.getCheckVersion().getExpectedVersion());
      case CHECK_CZXID ->
          new WriteOp.CheckCzxid(
              op.getCheckCzxid().getPath(), op.getCheckCzxid().getExpectedCzxid());
      case MULTI -> {
        if (!multiAllowed) {
          throw new ProtocolException("a multi cannot contain another multi");
        }
        yield multi(op.getMulti());
      }
      case SET_ACL ->
          new WriteOp.SetAcl(
              op.getSetAcl().getPath(),
              aclFromWire(op.getSetAcl().getAclList()),
              op.getSetAcl().getExpectedAversion());
      case SET_EXPIRY ->
          new WriteOp.SetExpiry(
              op.getSetExpiry().getPath(),
              WireValues.atLeast(
                  0, op.getSetExpiry().getExpireAfterMillis(), "expire_after_millis"));
      case KEEP_HISTORY -> {
        Wire.KeepHistory keep = op.getKeepHistory();
        yield new WriteOp.KeepHistory(
            keep.getPath(), keep.getLevels(), keep.getAfter(), keep.getRestores());
      }
      case START_HISTORY -> new WriteOp.StartHistory(op.getStartHistory().getPath());
      case LABEL ->
          new WriteOp.Label(
              op.getLabel().getPath(), op.getLabel().getKind(), op.getLabel().getText());
      case PURGE_HISTORY -> new WriteOp.PurgeHistory(op.getPurgeHistory().getPath());
      case CREATE_STAMPED -> {
        Wire.CreateStamped create = op.getCreateStamped();
        yield new WriteOp.CreateStamped(
            create.getTemplate(),
            create.hasData() ? create.getData().toByteArray() : null,
            WireValues.atLeast(0, create.getAfterMillis(), "after_millis"),
            WireValues.atLeast(0, create.getNotBeforeMillis(), "not_before_millis"));
      }
      case CHECK_SIZE -> {
        Wire.CheckSize check = op.getCheckSize();
        yield new WriteOp.CheckSize(
            check.getPath(), check.getDescendantsMax(), check.getBytesMax());
      }
      case MOVE -> MoveWire.fromWire(op.getMove());
      case READ -> {
        // The log has no format for these.
        if (op.getRead().hasGetLifetime()
            || op.getRead().hasChildrenData()
            || op.getRead().hasHistory()
            || op.getRead().hasValueAt()
            || op.getRead().getWhoAmI().getEnsembleInfo()) {
          throw new ProtocolException(
              "a multi cannot contain get_lifetime, children_data, history, value_at or"
                  + " ensemble_info");
        }
        if (multiAllowed) {
          throw new ProtocolException("a read can be sent as a write only in a multi");
        }
        yield new WriteOp.Read(fromWire(op.getRead()));
      }
      case OP_NOT_SET -> throw WireValues.unknown("write operation");
    };
  }

  private static WriteOp.Multi multi(Wire.Multi multi) throws ProtocolException {
    int count = multi.getOpsCount();
    if (count == 0) {
      throw new ProtocolException("a multi needs at least one operation");
    }
    WireValues.atMost(DataLimits.MULTI_OPS_MAX, count, "operations of a multi");
    List<WriteOp> ops = new ArrayList<>(count);
    for (Wire.WriteOp op : multi.getOpsList()) {
      ops.add(fromWire(op, false));
    }
    return new WriteOp.Multi(ops);
  }

  static Wire.ReadOp toWire(ReadOp op) {
    Wire.ReadOp.Builder wire = Wire.ReadOp.newBuilder();
    if (op instanceof ReadOp.Get get) {
      wire.setGet(Wire.Get.newBuilder().setPath(get.path()));
    } else if (op instanceof ReadOp.Exists exists) {
      wire.setExists(Wire.Exists.newBuilder().setPath(exists.path()));
    } else if (op instanceof ReadOp.Children children) {
      Wire.Children.Builder page =
          Wire.Children.newBuilder()
              .setPath(children.path())
              .setAfterName(children.afterName())
              .setLimit(children.limit());
      NumberRange numbers = children.numbers();
      if (numbers != null) {
        page.setNumbers(
            Wire.NumberRange.newBuilder().setFirst(numbers.first()).setLast(numbers.last()));
      }
      wire.setChildren(page);
    } else if (op instanceof ReadOp.ChildrenData page) {
      wire.setChildrenData(
          Wire.Children.newBuilder()
              .setPath(page.path())
              .setAfterName(page.afterName())
              .setLimit(page.limit()));
    } else if (op instanceof ReadOp.GetAcl get) {
      wire.setGetAcl(Wire.GetAcl.newBuilder().setPath(get.path()));
    } else if (op instanceof ReadOp.GetLifetime get) {
      wire.setGetLifetime(Wire.GetLifetime.newBuilder().setPath(get.path()));
    } else if (op instanceof ReadOp.SubtreeCount count) {
      wire.setSubtreeCount(Wire.SubtreeCount.newBuilder().setPath(count.path()));
    } else if (op instanceof ReadOp.Ephemerals ephemerals) {
      wire.setEphemerals(
          Wire.Ephemerals.newBuilder()
              .setPrefix(ephemerals.path())
              .setAfterPath(ephemerals.afterPath())
              .setLimit(ephemerals.limit()));
    } else if (op instanceof ReadOp.History history) {
      wire.setHistory(
          Wire.History.newBuilder()
              .setPath(history.path())
              .setFromKey(history.fromKey())
              .setVersions(history.versions()));
    } else if (op instanceof ReadOp.ValueAt value) {
      wire.setValueAt(Wire.ValueAt.newBuilder().setPath(value.path()).setNumber(value.number()));
    } else if (op instanceof ReadOp.WhoAmI) {
      wire.setWhoAmI(Wire.WhoAmI.getDefaultInstance());
    } else if (op instanceof ReadOp.EnsembleInfo) {
      wire.setWhoAmI(Wire.WhoAmI.newBuilder().setEnsembleInfo(true));
    } else {
      throw new IllegalArgumentException("no encoding for " + op.getClass());
    }
    return wire.build();
  }

  static ReadOp fromWire(Wire.ReadOp op) throws ProtocolException {
    return switch (op.getOpCase()) {
      case GET -> new ReadOp.Get(op.getGet().getPath());
      case EXISTS -> new ReadOp.Exists(op.getExists().getPath());
      case CHILDREN ->
          new ReadOp.Children(
              op.getChildren().getPath(),
              op.getChildren().getAfterName(),
              (int) WireValues.atLeast(1, op.getChildren().getLimit(), "limit"),
              op.getChildren().hasNumbers()
                  ? new NumberRange(
                      op.getChildren().getNumbers().getFirst(),
                      op.getChildren().getNumbers().getLast())
                  : null);
      case CHILDREN_DATA ->
          new ReadOp.ChildrenData(
              op.getChildrenData().getPath(),
              op.getChildrenData().getAfterName(),
              (int) WireValues.atLeast(1, op.getChildrenData().getLimit(), "limit"));
      case GET_ACL -> new ReadOp.GetAcl(op.getGetAcl().getPath());
      case GET_LIFETIME -> new ReadOp.GetLifetime(op.getGetLifetime().getPath());
      case SUBTREE_COUNT -> new ReadOp.SubtreeCount(op.getSubtreeCount().getPath());
      case EPHEMERALS ->
          new ReadOp.Ephemerals(
              op.getEphemerals().getPrefix(),
              op.getEphemerals().getAfterPath(),
              (int) WireValues.atLeast(1, op.getEphemerals().getLimit(), "limit"));
      case HISTORY ->
          new ReadOp.History(
              op.getHistory().getPath(),
              op.getHistory().getFromKey(),
              op.getHistory().getVersions());
      case VALUE_AT -> new ReadOp.ValueAt(op.getValueAt().getPath(), op.getValueAt().getNumber());
      case WHO_AM_I ->
          op.getWhoAmI().getEnsembleInfo() ? new ReadOp.EnsembleInfo() : new ReadOp.WhoAmI();
      case OP_NOT_SET -> throw WireValues.unknown("read operation");
    };
  }

  // --- results -----------------------------------------------------------------------------------

  static Wire.Result toWire(OpResult result) {
    Wire.Result.Builder wire = Wire.Result.newBuilder();
    if (result instanceof OpResult.Data data) {
      wire.setData(dataToWire(data));
    } else if (result instanceof OpResult.Changed set) {
      wire.setChanged(Wire.Changed.newBuilder().setStat(toWire(set.stat())));
    } else if (result instanceof OpResult.Created created) {
      wire.setCreated(
          Wire.Created.newBuilder().setPath(created.path()).setStat(toWire(created.stat())));
    } else if (result instanceof OpResult.Deleted) {
      wire.setDeleted(Wire.Deleted.getDefaultInstance());
    } else if (result instanceof OpResult.Failure failure) {
      wire.setFailure(
          Wire.Failure.newBuilder()
              .setCode(failure.code().wireNumber())
              .setOpIndex(failure.opIndex())
              .setExpected(failure.expected())
              .setFound(failure.found()));
    } else if (result instanceof OpResult.Existence existence) {
      Wire.Existence.Builder builder = Wire.Existence.newBuilder();
      ZnodeStat stat = existence.stat();
      if (stat != null) {
        builder.setStat(toWire(stat));
      }
      wire.setExistence(builder);
    } else if (result instanceof OpResult.ChildNames names) {
      wire.setChildNames(
          Wire.ChildNames.newBuilder()
              .addAllNames(names.names())
              .setMore(names.more())
              .setStat(toWire(names.stat())));
    } else if (result instanceof OpResult.ChildZnodes page) {
      wire.setChildZnodes(pageToWire(page));
    } else if (result instanceof OpResult.MultiDone done) {
      Wire.MultiDone.Builder builder = Wire.MultiDone.newBuilder();
      for (OpResult inner : done.results()) {
        builder.addResults(toWire(inner));
      }
      wire.setMultiDone(builder);
    } else if (result instanceof OpResult.Checked) {
      wire.setChecked(Wire.Checked.getDefaultInstance());
    } else if (result instanceof OpResult.Moved moved) {
      wire.setMoved(MoveWire.toWire(moved));
    } else if (result instanceof OpResult.EnsembleInfo info) {
      wire.setEnsembleInfo(
          Wire.EnsembleInfo.newBuilder()
              .setStateVersion(info.stateVersion())
              .setTimeMillis(info.timeMillis()));
    } else if (result instanceof OpResult.Done) {
      wire.setDone(Wire.Done.getDefaultInstance());
    } else if (result instanceof OpResult.AclRead read) {
      wire.setAclRead(
          Wire.AclRead.newBuilder().addAllAcl(toWire(read.acl())).setStat(toWire(read.stat())));
    } else if (result instanceof OpResult.Lifetime lifetime) {
      wire.setLifetime(
          Wire.Lifetime.newBuilder()
              .setContainer(lifetime.container())
              .setTtlMillis(lifetime.ttlMillis())
              .setExpiresAtMillis(lifetime.expiresAtMillis())
              .setSessionTimeoutMillis(lifetime.sessionTimeoutMillis()));
    } else if (result instanceof OpResult.Recorded recorded) {
      wire.setRecorded(
          Wire.Recorded.newBuilder()
              .setNumber(recorded.number())
              .setTimeMillis(recorded.timeMillis())
              .setAuthor(recorded.author()));
    } else if (result instanceof OpResult.HistoryPage page) {
      wire.setHistoryPage(
          Wire.HistoryPage.newBuilder()
              .addAllEntries(page.entries().stream().map(OperationWire::entryToWire).toList())
              .setNextKey(page.nextKey())
              .setNewest(page.newest())
              .setCompleteAfter(page.completeAfter())
              .setOn(page.isOn()));
    } else if (result instanceof OpResult.Count count) {
      wire.setCount(Wire.Count.newBuilder().setCount(count.count()));
    } else if (result instanceof OpResult.Paths paths) {
      wire.setPaths(Wire.Paths.newBuilder().addAllPaths(paths.paths()).setMore(paths.more()));
    } else if (result instanceof OpResult.Identities identities) {
      wire.setIdentities(
          Wire.Identities.newBuilder()
              .addAllIdentities(
                  identities.identities().stream().map(OperationWire::toWire).toList()));
    } else if (result instanceof OpResult.WatchesResumed resumed) {
      wire.setWatchesResumed(Wire.WatchesResumed.newBuilder().setResync(resumed.resync()));
    } else {
      throw new IllegalArgumentException("no encoding for " + result.getClass());
    }
    return wire.build();
  }

  static OpResult fromWire(Wire.Result result) throws ProtocolException {
    return fromWire(result, true);
  }

  private static OpResult fromWire(Wire.Result result, boolean multiAllowed)
      throws ProtocolException {
    return switch (result.getResultCase()) {
      case DATA -> dataFromWire(result.getData());
      case CHANGED -> new OpResult.Changed(fromWire(result.getChanged().getStat()));
      case CREATED ->
          new OpResult.Created(
              result.getCreated().getPath(), fromWire(result.getCreated().getStat()));
      case DELETED -> new OpResult.Deleted();
      case FAILURE ->
          new OpResult.Failure(
              WireValues.known(ErrorCode::ofWireNumber, result.getFailure().getCode()),
              result.getFailure().getOpIndex(),
              result.getFailure().getExpected(),
              result.getFailure().getFound());
      case EXISTENCE ->
          new OpResult.Existence(
              result.getExistence().hasStat() ? fromWire(result.getExistence().getStat()) : null);
      case CHILD_NAMES ->
          new OpResult.ChildNames(
              result.getChildNames().getNamesList(),
              result.getChildNames().getMore(),
              fromWire(result.getChildNames().getStat()));
      case CHILD_ZNODES -> pageFromWire(result.getChildZnodes());
      case MULTI_DONE -> {
        if (!multiAllowed) {
          throw new ProtocolException("a multi cannot contain another multi");
        }
        yield multiDone(result.getMultiDone());
      }
      case CHECKED -> new OpResult.Checked();
      case MOVED -> MoveWire.fromWire(result.getMoved());
      case ENSEMBLE_INFO ->
          new OpResult.EnsembleInfo(
              result.getEnsembleInfo().getStateVersion(), result.getEnsembleInfo().getTimeMillis());
      case DONE -> new OpResult.Done();
      case ACL_READ ->
          new OpResult.AclRead(
              aclFromWire(result.getAclRead().getAclList()),
              fromWire(result.getAclRead().getStat()));
      case LIFETIME ->
          new OpResult.Lifetime(
              result.getLifetime().getContainer(),
              result.getLifetime().getTtlMillis(),
              result.getLifetime().getExpiresAtMillis(),
              result.getLifetime().getSessionTimeoutMillis());
      case RECORDED ->
          new OpResult.Recorded(
              result.getRecorded().getNumber(),
              result.getRecorded().getTimeMillis(),
              result.getRecorded().getAuthor());
      case HISTORY_PAGE -> {
        Wire.HistoryPage page = result.getHistoryPage();
        yield new OpResult.HistoryPage(
            page.getEntriesList().stream().map(OperationWire::entryFromWire).toList(),
            page.getNextKey(),
            page.getNewest(),
            page.getCompleteAfter(),
            page.getOn());
      }
      case COUNT -> new OpResult.Count(result.getCount().getCount());
      case PATHS ->
          new OpResult.Paths(result.getPaths().getPathsList(), result.getPaths().getMore());
      case IDENTITIES ->
          new OpResult.Identities(
              result.getIdentities().getIdentitiesList().stream()
                  .map(OperationWire::fromWire)
                  .toList());
      case WATCHES_RESUMED -> new OpResult.WatchesResumed(result.getWatchesResumed().getResync());
      case RESULT_NOT_SET -> throw WireValues.unknown("result");
    };
  }

  private static OpResult.MultiDone multiDone(Wire.MultiDone done) throws ProtocolException {
    WireValues.atMost(DataLimits.MULTI_OPS_MAX, done.getResultsCount(), "results of a multi");
    List<OpResult> results = new ArrayList<>(done.getResultsCount());
    for (Wire.Result result : done.getResultsList()) {
      results.add(fromWire(result, false));
    }
    return new OpResult.MultiDone(results);
  }

  // --- values ------------------------------------------------------------------------------------

  private static Wire.ChildZnodes.Builder pageToWire(OpResult.ChildZnodes page) {
    Wire.ChildZnodes.Builder wire = Wire.ChildZnodes.newBuilder().setMore(page.more());
    for (OpResult.ChildZnodes.Child child : page.children()) {
      Wire.ChildZnode.Builder named = Wire.ChildZnode.newBuilder().setName(child.name());
      OpResult.Data znode = child.znode();
      wire.addChildren(znode == null ? named : named.setZnode(dataToWire(znode)));
    }
    return wire;
  }

  private static OpResult pageFromWire(Wire.ChildZnodes page) {
    List<OpResult.ChildZnodes.Child> children = new ArrayList<>(page.getChildrenCount());
    for (Wire.ChildZnode child : page.getChildrenList()) {
      children.add(
          new OpResult.ChildZnodes.Child(
              child.getName(), child.hasZnode() ? dataFromWire(child.getZnode()) : null));
    }
    return new OpResult.ChildZnodes(children, page.getMore());
  }

  private static Wire.HistoryEntry entryToWire(HistoryEntry entry) {
    Wire.HistoryEntry.Builder wire =
        Wire.HistoryEntry.newBuilder()
            .setKey(entry.key())
            .setNumber(entry.number())
            .setZxid(entry.zxid())
            .setTimeMillis(entry.timeMillis())
            .setAuthor(entry.author())
            .setKind(entry.kind())
            .setText(entry.text())
            .setValues(entry.values())
            .setPurgedBy(entry.purgedBy());
    if (entry.before() != null) {
      wire.setBefore(toWire(entry.before()));
    }

    return wire.build();
  }

  private static HistoryEntry entryFromWire(Wire.HistoryEntry entry) {
    return new HistoryEntry(
        entry.getKey(),
        entry.getNumber(),
        entry.getZxid(),
        entry.getTimeMillis(),
        entry.getAuthor(),
        entry.getKind(),
        entry.getText(),
        entry.getValues(),
        entry.hasBefore() ? fromWire(entry.getBefore()) : null,
        entry.getPurgedBy());
  }

  static Wire.Data.Builder dataToWire(OpResult.Data data) {
    Wire.Data.Builder wire = Wire.Data.newBuilder().setStat(toWire(data.stat()));
    byte[] bytes = data.data();
    return bytes == null ? wire : wire.setData(ByteString.copyFrom(bytes));
  }

  static OpResult.Data dataFromWire(Wire.Data data) {
    return new OpResult.Data(
        data.hasData() ? data.getData().toByteArray() : null, fromWire(data.getStat()));
  }

  private static List<Wire.Acl> toWire(List<Acl> acl) {
    return acl.stream().map(OperationWire::toWire).toList();
  }

  private static Wire.Acl toWire(Acl entry) {
    return Wire.Acl.newBuilder()
        .setPermissions(entry.permissions())
        .setIdentity(toWire(entry.identity()))
        .build();
  }

  private static List<Acl> aclFromWire(List<Wire.Acl> acl) {
    return acl.stream()
        .map(entry -> new Acl(entry.getPermissions(), fromWire(entry.getIdentity())))
        .toList();
  }

  private static Wire.Identity toWire(Identity identity) {
    return Wire.Identity.newBuilder().setScheme(identity.scheme()).setId(identity.id()).build();
  }

  private static Identity fromWire(Wire.Identity identity) {
    return new Identity(identity.getScheme(), identity.getId());
  }

  private static Wire.Stat toWire(ZnodeStat stat) {
    return Wire.Stat.newBuilder()
        .setCzxid(stat.czxid())
        .setMzxid(stat.mzxid())
        .setPzxid(stat.pzxid())
        .setCtimeMillis(stat.ctimeMillis())
        .setMtimeMillis(stat.mtimeMillis())
        .setVersion(stat.version())
        .setCversion(stat.cversion())
        .setAversion(stat.aversion())
        .setEphemeralOwner(stat.ephemeralOwner())
        .setDataLength(stat.dataLength())
        .setNumChildren(stat.numChildren())
        .setExpiresAtMillis(stat.expiresAtMillis())
        .build();
  }

  private static ZnodeStat fromWire(Wire.Stat stat) {
    return new ZnodeStat(
        stat.getCzxid(),
        stat.getMzxid(),
        stat.getPzxid(),
        stat.getCtimeMillis(),
        stat.getMtimeMillis(),
        stat.getVersion(),
        stat.getCversion(),
        stat.getAversion(),
        stat.getEphemeralOwner(),
        stat.getDataLength(),
        stat.getNumChildren(),
        stat.getExpiresAtMillis());
  }
}
