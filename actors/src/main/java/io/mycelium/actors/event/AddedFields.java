package io.mycelium.actors.event;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.InjectableValues;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import io.mycelium.distribution.file.StoredFile;
import org.jspecify.annotations.Nullable;

/** Makes Jackson treat {@link Added} fields as optional, while all others stay required. */
final class AddedFields extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  /** Gives null for a missing field. */
  static final InjectableValues MISSING =
      new InjectableValues.Std().addValue(Added.class.getName(), null);

  /** The annotations of {@code FileCopy}, whose module can't see {@link Added}. */
  record OfFileCopy(StoredFile file, long keptAtMs, @Added @Nullable Long storedAtMs) {}

  @Override
  public JsonInclude.Value findPropertyInclusion(Annotated field) {
    return field.hasAnnotation(Added.class)
        ? JsonInclude.Value.empty().withValueInclusion(JsonInclude.Include.NON_EMPTY)
        : JsonInclude.Value.empty();
  }

  @Override
  public JacksonInject.@Nullable Value findInjectableValue(AnnotatedMember field) {
    return field instanceof AnnotatedParameter && field.hasAnnotation(Added.class)
        ? JacksonInject.Value.forId(Added.class.getName()).withUseInput(true)
        : null;
  }
}
