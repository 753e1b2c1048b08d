package io.mycelium.runtime.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The name under which a record is stored. It outlives the class: a class may be renamed or moved,
 * its name in the log may not change.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EventType {
  /** For example {@code component.lease-granted}. */
  String name();

  /** From 1; raised when the fields change. */
  int version() default 1;

  /**
   * The oldest version that lacks only {@code Added} fields, and so is read without an upcast; 0 if
   * that is the latest one.
   */
  int baseVersion() default 0;

  /**
   * For a state: its last version that lacks facts which only the events have. The entity recovers
   * from its events instead of such a snapshot.
   */
  int replayedUpTo() default 0;

  /** Whether the event opens or closes its entity. */
  Openness openness() default Openness.UNCHANGED;
}
