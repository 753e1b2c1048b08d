package io.mycelium.actors.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field that was added to a released record. The field is not written while it is null or
 * empty, and is null when it is missing. A record that does not use it thus keeps its stored form,
 * which older nodes read. An event that gains such a field is {@link Extensible} until the previous
 * minor version has the field too.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface Added {}
