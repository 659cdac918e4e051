package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Attachments.Permission;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeTerms;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link Attachments}. An attachment has the permissions of its subject, and takes
 * room of its author. See ADR 0053.
 */
final class AttachmentRules {
  /** For the permission, the topic and the name together. */
  private static final int NAMES_CHARS_MAX = 256;

  private AttachmentRules() {}

  /** Returns the list that decides about an attachment or its folder. */
  static List<Acl> aclOf(TreeView tree, String path) {
    return HistoryReads.nearest(tree, Attachments.subjectOf(path)).acl();
  }

  /** Whether a client may read a znode, which need not be an attachment. */
  static boolean mayRead(
      TreeView tree, String path, FoundZnode znode, long session, Reads.Permissions client) {
    if (!Attachments.contains(path)) {
      return client.may(Acl.READ, znode.acl());
    }
    return (session != 0 && znode.owner() == session)
        || (Permission.of(path) == Permission.ADMIN && Attachments.isEntry(path))
        || (client.may(Acl.READ, aclOf(tree, path)) && client.may(Acl.READ, znode.acl()));
  }

  /**
   * Whether a znode keeps the list that its subject had. An ephemeral attachment of a writer can
   * quote the data of its subject, so the deletion of the subject must not give it more readers.
   */
  static boolean keepsAcl(String path, boolean isEphemeral) {
    return isEphemeral && Permission.of(path) == Permission.WRITE;
  }

  /** Refuses an operation on an attachment or its folder unless the client has the permission. */
  static void requirePermission(ApplyContext context, WriteOp op, FoundZnode znode) {
    String path = op.path();
    long session = context.requester().sessionId();
    boolean isOwn = znode.owner() == session;
    boolean may =
        switch (op.kind()) {
          case CHECK_VERSION, CHECK_CZXID ->
              mayRead(context.tree(), path, znode, session, context::may);
          // The same multi may have deleted the subject.
          case SET_DATA ->
              (isOwn && Permission.of(path) == Permission.READ)
                  || (isOwn && manages(context, path, Acl.CREATE | Acl.DELETE))
                  || (znode.owner() == 0 && manages(context, path, Acl.CREATE));
          case DELETE ->
              isOwn || manages(context, path, Acl.CREATE) || context.may(Acl.ADMIN, Acl.CLOSED);
          default -> false;
        };
    unless(may, ErrorCode.NO_AUTH);
  }

  /**
   * Whether an attachment needs WRITE or ADMIN, and the client has that permission. A client that
   * can delete the subject and create it again counts as a writer.
   *
   * @param ifMissing the permissions on the ancestor of a missing subject, of which a writer needs
   *     one
   */
  private static boolean manages(ApplyContext context, String entry, int ifMissing) {
    Permission needed = Permission.of(entry);
    if (needed == Permission.READ || !Attachments.isEntry(entry)) {
      return false;
    }
    String path = Attachments.subjectOf(entry);
    FoundZnode subject = context.tree().at(path);
    if (needed == Permission.ADMIN || subject == null) {
      return context.may(
          needed == Permission.ADMIN ? Acl.ADMIN : ifMissing, aclOf(context.tree(), entry));
    }
    if (context.may(Acl.WRITE, subject.acl())) {
      return true;
    }
    List<Acl> above =
        subject.childCount() > 0 ? Acl.CLOSED : context.existing(ZnodePath.parent(path)).acl();
    return context.may(Acl.CREATE, above) && context.may(Acl.DELETE, above);
  }

  /** Creates an attachment with its folders. */
  static OpResult create(ApplyContext context, WriteOp.Create op) {
    String path = op.path();
    unless(ZnodePath.isValid(path) && Attachments.isEntry(path), ErrorCode.BAD_ARGUMENTS);
    Permission needed = permissionOf(path);
    String subject = Attachments.subjectOf(path);
    boolean isEphemeral = op.mode() == CreateMode.EPHEMERAL;
    unless(
        op.inheritsAcl()
            && op.expireAfterMillis() == 0
            && path.length() - subject.length() - Attachments.AREA.length() <= NAMES_CHARS_MAX
            && (isEphemeral || (op.mode() == CreateMode.PERSISTENT && needed != Permission.READ))
            && (!Protection.ALL.has(path) || path.equals(Protection.pathOf(subject)))
            && !ZnodePath.isHidden(ZnodePath.parent(path).substring(Attachments.AREA.length()))
            && (HistoryReads.isPossible(subject)
                || (subject.equals(ZnodePath.ROOT) && needed != Permission.ADMIN)),
        ErrorCode.BAD_ARGUMENTS);
    List<Acl> acl = aclOf(context.tree(), path);
    unless(
        needed == Permission.READ
            ? context.may(Acl.READ, acl)
            : manages(context, path, Acl.CREATE)
                && (needed == Permission.WRITE || context.mayBelow(Acl.ADMIN, subject)),
        ErrorCode.NO_AUTH);
    unless(!context.tree().exists(path), ErrorCode.NODE_EXISTS);
    List<Acl> kept =
        keepsAcl(path, isEphemeral) ? context.recorder().lastAcl(subject, acl) : Acl.OPEN;
    byte[] data = sign(context, op, null, kept);
    String folder = ZnodePath.parent(path);
    createFolder(context, folder);
    ZnodeTerms terms = ZnodeTerms.USUAL.withAcl(kept, 0);
    return new OpResult.Created(
        path, context.create(op, path, data, isEphemeral, context.existing(folder), terms));
  }

  private static void createFolder(ApplyContext context, String path) {
    if (!context.tree().exists(path)) {
      createFolder(context, ZnodePath.parent(path));
      context.addWork(WriteCost.ofAttachmentFolder(path));
      context.createUnasked(path, null, ZnodeTerms.USUAL);
    }
  }

  /**
   * Returns the data to store, or refuses an attachment that does not fit into its author's room.
   *
   * @param old null for a new attachment
   */
  static byte[] sign(ApplyContext context, WriteOp op, @Nullable FoundZnode old, List<Acl> acl) {
    Permission kind = permissionOf(op.path());
    int length = Operations.length(op.data());
    unless(length <= kind.dataBytesMax(), ErrorCode.QUOTA_EXCEEDED, kind.dataBytesMax(), length);
    String author = Attachments.authorOf(context.requester().identities());
    byte[] data = new Attachments.Signed(author, op.data()).encode();
    long used = context.rooms().used(author, kind) + Rooms.weight(op.path(), data.length, acl);
    if (old != null && Attachments.Signed.readAuthor(old.dataView()).equals(author)) {
      used -= Rooms.weight(op.path(), old.stat().dataLength(), acl);
    }
    unless(used <= kind.roomBytes(), ErrorCode.QUOTA_EXCEEDED, kind.roomBytes(), used);
    return data;
  }

  static Permission permissionOf(String entry) {
    return Invariant.present(Permission.of(entry), "an attachment names no permission");
  }

  /** Returns the size of all attachments, which the quota and the counts above them leave out. */
  static TreeView.Size sizeBelow(TreeView tree, String path) {
    boolean isAbove = path.equals(ZnodePath.ROOT) || path.equals(SystemPaths.ROOT);
    FoundZnode area = isAbove ? tree.at(Attachments.AREA) : null;
    return area == null
        ? new TreeView.Size(0, 0, 0)
        : new TreeView.Size(area.descendants() + 1, area.subtreeBytes(), area.excessBelow());
  }
}
