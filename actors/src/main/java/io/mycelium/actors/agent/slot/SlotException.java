package io.mycelium.actors.agent.slot;

import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.io.Serial;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A slot did not load or start; the message gives the reason. */
public final class SlotException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  /** The operating system's words for a shortage, which Java gives only as text. */
  private static final Pattern SHORTAGE =
      Pattern.compile(
          "No space left on device|Disk quota exceeded|Too many open files|Cannot allocate memory"
              + "|Resource temporarily unavailable");

  private final LoadStage stage;
  private final boolean stalled;
  private final boolean passing;
  private final transient Slots.@Nullable Left left;

  /** Creates the exception, which keeps no object of the component. */
  public SlotException(String message) {
    this(message, false, null);
  }

  /**
   * Creates the exception for a failed start.
   *
   * @param stalled whether the component did not start in time
   * @param left the partly started slot; null for none
   */
  public SlotException(String message, boolean stalled, Slots.@Nullable Left left) {
    this(message, LoadStage.LOAD, stalled, false, left);
  }

  private SlotException(
      String message,
      LoadStage stage,
      boolean stalled,
      boolean passing,
      Slots.@Nullable Left left) {
    super(message);
    this.stage = stage;
    this.stalled = stalled;
    this.passing = passing;
    this.left = left;
  }

  /** The same load may succeed soon. */
  static SlotException passing(String message) {
    return new SlotException(message, LoadStage.LOAD, false, true, null);
  }

  /** A tier has refused the load; {@code message} is the text to report for that. */
  static SlotException refused(
      LoadException refusal, String message, boolean stalled, Slots.@Nullable Left left) {
    return new SlotException(message, LoadStage.LOAD, stalled, refusal.passes(), left);
  }

  /** The bundle is encrypted, and no key of this node opens it. */
  static SlotException withoutKey(String message) {
    return new SlotException(message, LoadStage.UNENTITLED, false, false, null);
  }

  /** The security policy does not allow the load on this node, or can't be asked. */
  public static SlotException notAllowed(String message) {
    return new SlotException(message, LoadStage.UNENTITLED, false, false, null);
  }

  /** The stage at which the load failed. */
  public LoadStage stage() {
    return stage;
  }

  /** Whether the component did not start in time. */
  public boolean stalled() {
    return stalled;
  }

  /** Whether the same load may succeed soon. */
  public boolean passes() {
    return passing || SHORTAGE.matcher(String.valueOf(getMessage())).find();
  }

  /** The partly started slot, which is to be unloaded; null for none. */
  public Slots.@Nullable Left left() {
    return left;
  }
}
