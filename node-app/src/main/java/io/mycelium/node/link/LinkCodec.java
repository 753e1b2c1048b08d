package io.mycelium.node.link;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.mycelium.actors.event.IdModule;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import org.apache.pekko.actor.typed.ActorRef;

/** Writes frames and their bodies as CBOR. An actor reference is written as 0. */
public final class LinkCodec {
  private static final int MAX_NESTING = 32;
  private static final String REFERENCE = "reference";

  private static final CBORMapper MAPPER =
      CBORMapper.builder(
              CBORFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_NESTING).build())
                  .build())
          .addModule(new IdModule())
          .addModule(new JavaTimeModule())
          .addModule(new Jdk8Module())
          .addModule(
              new SimpleModule("references")
                  .addSerializer(ActorRef.class, new Omitted())
                  .addDeserializer(ActorRef.class, new Supplied()))
          .addModule(
              new SimpleModule("texts")
                  .addDeserializer(String.class, new Text())
                  .addKeyDeserializer(String.class, new Key()))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .build();

  private static final class Omitted extends JsonSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeNumber(0);
    }
  }

  private static final class Supplied extends JsonDeserializer<ActorRef<?>> {
    @Override
    public ActorRef<?> deserialize(JsonParser in, DeserializationContext context)
        throws IOException {
      in.skipChildren();
      return (ActorRef<?>) context.getAttribute(REFERENCE);
    }
  }

  private static final class Text extends JsonDeserializer<String> {
    @Override
    public String deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return unicode(StringDeserializer.instance.deserialize(in, context));
    }
  }

  private static final class Key extends KeyDeserializer {
    @Override
    public String deserializeKey(String key, DeserializationContext context) throws IOException {
      return unicode(key);
    }
  }

  private LinkCodec() {}

  /** Jackson reads some bytes that are no UTF-8 as a text that no message or event can hold. */
  private static String unicode(String text) throws CharacterCodingException {
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new CharacterCodingException();
    }
    return text;
  }

  /** The bytes of a frame. */
  public static byte[] write(Frame frame) {
    return write(Frame.class, frame);
  }

  /** The bytes of a value, for a reader that expects this type. */
  public static byte[] write(Class<?> type, Object value) {
    try {
      return MAPPER.writerFor(type).writeValueAsBytes(value);
    } catch (IOException e) {
      throw new IllegalStateException("can't encode a " + value.getClass().getName(), e);
    }
  }

  /** Reads a value whose references lead nowhere. */
  public static <T> T read(byte[] bytes, Class<T> type) {
    return read(bytes, type, CallbackRef.nobody());
  }

  /** Reads a worker's request like {@link #read}, and also refuses one that lacks a field. */
  public static <T> T readComplete(byte[] bytes, Class<T> type, ActorRef<?> reference) {
    T value = read(bytes, type, reference);
    RequiredFields.check(value, type.getSimpleName());
    return value;
  }

  /**
   * Reads a value, with {@code reference} in the place of each of its references.
   *
   * @throws IllegalArgumentException if the bytes are no such value
   */
  public static <T> T read(byte[] bytes, Class<T> type, ActorRef<?> reference) {
    try {
      T value = MAPPER.readerFor(type).withAttribute(REFERENCE, reference).readValue(bytes);
      if (value != null) {
        return value;
      }
      throw new IOException("it is null");
    } catch (IOException | RuntimeException e) {
      // The parser's message may quote a secret.
      throw new IllegalArgumentException(
          "%d bytes are no %s of this version (%s)"
              .formatted(bytes.length, type.getSimpleName(), e.getClass().getSimpleName()));
    }
  }
}
