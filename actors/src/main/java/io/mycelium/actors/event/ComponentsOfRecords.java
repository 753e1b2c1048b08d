package io.mycelium.actors.event;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.VisibilityChecker;

/**
 * Makes Jackson serialize only the components of a record. Otherwise a public {@code isX()} or
 * {@code getX()} is written as a field that the record's constructor does not take, and
 * deserialization fails.
 */
final class ComponentsOfRecords extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  @Override
  public VisibilityChecker<?> findAutoDetectVisibility(
      AnnotatedClass type, VisibilityChecker<?> checker) {
    // A record's fields are its components; getter detection would add other methods too.
    return type.getRawType().isRecord()
        ? checker
            .withFieldVisibility(JsonAutoDetect.Visibility.ANY)
            .withGetterVisibility(JsonAutoDetect.Visibility.NONE)
            .withIsGetterVisibility(JsonAutoDetect.Visibility.NONE)
        : checker;
  }
}
