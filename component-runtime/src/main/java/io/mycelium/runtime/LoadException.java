package io.mycelium.runtime;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A component could not be loaded. Its text is all that is left of the cause: an exception of a
 * component would keep the component's classes in memory.
 */
public final class LoadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why. */
  private final Reason reason;

  private final boolean unanswered;

  /** What is left to unload; null for nothing. */
  private transient @Nullable Left left;

  /**
   * What a component has begun before its start failed, and what may stay of that.
   *
   * @param component unloads already; its answer to another unload says how that ends
   * @param bytes that it held until then
   */
  public record Left(LoadedSlot component, long bytes) {}

  /** Why a load was refused or failed. */
  public enum Reason {
    /** A jar is missing, is no jar, or two hold one module. */
    JARS_UNREADABLE,
    /** The bundle brings its own copy of {@code io.mycelium.api}. */
    API_BUNDLED,
    /** A module requires one that is neither in the bundle nor in the runtime. */
    MODULES_UNRESOLVABLE,
    /** Two modules hold the same package. */
    SPLIT_PACKAGE,
    /** The main class is not in the bundle, or can't be linked. */
    MAIN_CLASS_MISSING,
    /** The main class does not implement {@link io.mycelium.api.Component}. */
    MAIN_CLASS_WRONG_TYPE,
    /** The main class or its constructor without arguments is not public. */
    NO_PUBLIC_CONSTRUCTOR,
    /** Nobody on this node offers a service that it requires. */
    SERVICE_MISSING,
    /** The scratch or data directory can't be made. */
    STORAGE_FAILED,
    /** The constructor or {@code start} has thrown. */
    START_FAILED,
    /** The constructor or {@code start} took longer than the start limit. */
    START_TIMED_OUT,
    /** Its process can't be started, or has ended before the component worked. */
    PROCESS_FAILED,
    /** The WebAssembly module can't be read, is beyond a limit, or asks for what is not granted. */
    MODULE_REFUSED;

    /** Whether a text is {@link LoadException#coded} with this reason. */
    public boolean isCodeOf(String text) {
      return text.startsWith(name() + ": ");
    }
  }

  /** Says why, as text. */
  public LoadException(Reason reason, String message) {
    this(reason, message, false);
  }

  /** The same for a start that may have failed because a call of the component got no answer. */
  public LoadException(Reason reason, String message, boolean unanswered) {
    super(message);
    this.reason = reason;
    this.unanswered = unanswered;
  }

  /** Whether the same load may succeed soon, once a service or the fleet answers. */
  public boolean passes() {
    return unanswered || reason == Reason.SERVICE_MISSING;
  }

  /** Why. */
  public Reason reason() {
    return reason;
  }

  /** The reason as a code in front of the message. INVARIANT: events store this form. */
  public String coded() {
    return reason.name() + ": " + getMessage();
  }

  /** What is left to unload; nothing when the failure was before the component's own code ran. */
  public Optional<Left> left() {
    return Optional.ofNullable(left);
  }

  public LoadException leaves(LoadedSlot component) {
    left = new Left(component, component.memoryBytes());
    return this;
  }
}
