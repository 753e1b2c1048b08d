package io.mycelium.actors.event;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.mycelium.distribution.file.FileCopy;

/**
 * The one mapper of stored events: no types named by the data, no unknown or missing field, no
 * number from a string, and limits on everything.
 */
final class EventCbor {
  private static final int MAX_NESTING = 64;
  private static final int MAX_NAME_LENGTH = 256;

  private static final CBORMapper MAPPER =
      CBORMapper.builder(
              CBORFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(MAX_NESTING)
                          .maxNameLength(MAX_NAME_LENGTH)
                          .maxStringLength(Payload.MAX_BYTES)
                          .maxDocumentLength(2L * Payload.MAX_STATE_BYTES)
                          .build())
                  .build())
          .annotationIntrospector(
              AnnotationIntrospector.pair(new AddedFields(), new JacksonAnnotationIntrospector()))
          .addModule(new JavaTimeModule())
          .addModule(new Jdk8Module())
          .addModule(new IdModule())
          .addMixIn(FileCopy.class, AddedFields.OfFileCopy.class)
          .injectableValues(AddedFields.MISSING)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(
              DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
              DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .disable(
              SerializationFeature.FAIL_ON_EMPTY_BEANS,
              SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
              SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .build();

  private EventCbor() {}

  static CBORMapper mapper() {
    return MAPPER;
  }
}
