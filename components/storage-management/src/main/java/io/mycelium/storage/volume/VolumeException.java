package io.mycelium.storage.volume;

import io.mycelium.api.TaskFailedException;
import io.mycelium.support.Fields;
import java.util.Locale;

/** A refusal or failure whose message is written for the operator; it has no stack trace. */
public final class VolumeException extends TaskFailedException {
  private static final long serialVersionUID = 1;

  /** Reads JSON objects: an absent field is empty, and a wrong one is {@link Reason#INVALID}. */
  public static final Fields.Rules FIELDS =
      new Fields.Rules(true, message -> new VolumeException(Reason.INVALID, message));

  /** Why an operation was not done; in lower case with hyphens, the code of its task. */
  public enum Reason {
    /** The request is malformed. */
    INVALID,
    /** The volume, snapshot or source does not exist. */
    NOT_FOUND,
    /** The name belongs to something with other properties. */
    CONFLICT,
    /** Somebody uses the volume. */
    IN_USE,
    /** A disk, a quota or the store is full. */
    NO_SPACE,
    /** The size is too small for the source, or beyond the limits. */
    OUT_OF_RANGE,
    /** The volume can't be used on this node. */
    WRONG_NODE,
    /** A node, a program or the store is missing; the call may succeed later. */
    UNAVAILABLE
  }

  private final Reason reason;

  /** The message names the value, the limit and the remedy. */
  public VolumeException(Reason reason, String message) {
    super(reason.name().toLowerCase(Locale.ROOT).replace('_', '-'), message);
    this.reason = reason;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /** Why the operation was not done. */
  public Reason reason() {
    return reason;
  }

  /** A failure that may pass. */
  public static VolumeException unavailable(String message) {
    return new VolumeException(Reason.UNAVAILABLE, message);
  }

  /** The refusal for an unknown volume. */
  public static VolumeException noVolume(String name) {
    return new VolumeException(
        Reason.NOT_FOUND, "there is no volume '%s'; see 'mycelium volume list'".formatted(name));
  }
}
