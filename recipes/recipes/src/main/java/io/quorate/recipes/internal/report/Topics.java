package io.quorate.recipes.internal.report;

import io.quorate.data.internal.Attachments;

/** The attachments of the recipes, except for the policies, which are protections. */
public final class Topics {
  /** The reports of the callers of a service. */
  public static final Attachments CALLERS = new Attachments(Attachments.Permission.READ, "callers");

  /** The reports of the readers of configuration. */
  public static final Attachments READERS = new Attachments(Attachments.Permission.READ, "readers");

  /** The reports of the unhealthy participants of an election. */
  public static final Attachments SICK = new Attachments(Attachments.Permission.READ, "sick");

  /** The participants of a large election that wait outside its queue. */
  public static final Attachments STANDBYS =
      new Attachments(Attachments.Permission.READ, "standbys");

  /** Each exists for a moment, and wakes the waiters of a large election. */
  public static final Attachments BELLS = new Attachments(Attachments.Permission.READ, "bells");

  /** The proposals for a value, and the marks that approve or abort them. */
  public static final Attachments CANDIDATES =
      new Attachments(Attachments.Permission.WRITE, "candidates");

  /** The progress of rollouts. */
  public static final Attachments ROLLOUTS =
      new Attachments(Attachments.Permission.WRITE, "rollouts");

  /** The values that the last {@code config apply} left below a root. */
  public static final Attachments APPLIED =
      new Attachments(Attachments.Permission.WRITE, "applied");

  private Topics() {}
}
