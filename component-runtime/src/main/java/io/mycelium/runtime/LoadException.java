package io.mycelium.runtime;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A component could not be loaded. Its text is all that is left of the cause: an exception of a
 * component would keep the component's classes in memory.
 */
public final class LoadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why the load was refused or failed. */
  private final Reason reason;

  private final boolean unanswered;

  /** The remains to unload; null for none. */
  private transient @Nullable Left left;

  /**
   * The remains of a component whose start has failed.
   *
   * @param component is already unloading; another unload returns the result
   * @param bytes its memory until then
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
    /** No component on this node offers a required service. */
    SERVICE_MISSING,
    /** The scratch or data directory can't be made. */
    STORAGE_FAILED,
    /** The constructor or {@code start} has thrown. */
    START_FAILED,
    /** The constructor or {@code start} took longer than the start limit. */
    START_TIMED_OUT,
    /** The component's process can't be started, or ended before the component had started. */
    PROCESS_FAILED,
    /**
     * The WebAssembly module can't be read, is beyond a limit, or has an import that is not
     * granted.
     */
    MODULE_REFUSED,
    /** The program needs the sandbox, or the node's settings require it, and it does not work. */
    SANDBOX_MISSING;

    /** Whether a text is {@link LoadException#coded} with this reason. */
    public boolean isCodeOf(String text) {
      return text.startsWith(name() + ": ");
    }
  }

  /** Creates the exception; the message gives the cause as text. */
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

  /** Why the load was refused or failed. */
  public Reason reason() {
    return reason;
  }

  /** The reason as a code in front of the message. INVARIANT: events store this form. */
  public String coded() {
    return reason.name() + ": " + getMessage();
  }

  /** The remains to unload; empty if the load failed before the component's own code ran. */
  public Optional<Left> left() {
    return Optional.ofNullable(left);
  }

  public LoadException leaves(LoadedSlot component) {
    left = new Left(component, component.memoryBytes());
    return this;
  }
}
