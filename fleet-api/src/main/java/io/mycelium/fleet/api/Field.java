package io.mycelium.fleet.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Describes an {@link ApiRecord} or one of its components beyond its name and type. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Field {
  /** The description. */
  String value() default "";

  /** The name in JSON, if it does not follow from the component's. */
  String name() default "";

  /** The name of the schema: of a record if it differs from the record's, or of {@link #oneOf}. */
  String schema() default "";

  /** The value that a missing field has, as JSON. */
  String orElse() default "";

  /** The possible texts, separated by spaces. */
  String oneOf() default "";

  /** The facts of the field's resources, or the possible types of its untyped values. */
  Class<?>[] of() default {};

  /** Whether the schema requires the field. A handler checks this, and the limits. */
  boolean required() default false;

  /** Whether the record is only in requests, also as a part, and so has no unknown fields. */
  boolean closed() default false;

  /** Whether a list is left out while it is empty. */
  boolean omitEmpty() default false;

  /** The least number; it counts only with {@link #max}. */
  long min() default 0;

  /** The largest number, length or size; 0 for none. See also {@link Counts}. */
  long max() default 0;
}
