package io.mycelium.audit.saved;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the content of a {@link SavedFile}; {@link SavedInput} reads it in the same order. */
public final class SavedOutput {
  private final OutputStream out;
  private final Map<Object, Integer> numbers = new HashMap<>();

  SavedOutput(OutputStream out) {
    this.out = out;
  }

  /** Writes a number in groups of seven bits, so that small ones take one byte. */
  public SavedOutput number(long value) {
    try {
      long rest = value;
      for (; rest >>> 7 != 0; rest >>>= 7) {
        out.write((int) rest | 0x80);
      }
      out.write((int) rest);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes bytes with their length. */
  public SavedOutput bytes(byte[] value) {
    try {
      number(value.length).out.write(value);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes a text that is unlikely to come again. */
  public SavedOutput text(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a text once; equal ones refer to it. */
  public SavedOutput sharedText(String value) {
    return isFirst(value) ? text(value) : this;
  }

  /** Writes the state of an entity once; equal ones refer to it. */
  public <S> SavedOutput state(EventCodec<S> codec, S state) {
    if (!isFirst(state)) {
      return this;
    }
    Payload payload = codec.encode(state);
    return text(payload.type()).number(payload.version()).bytes(payload.bytes());
  }

  /** Writes the number of items, and then each. */
  public <T> SavedOutput each(Collection<T> items, Consumer<T> writer) {
    number(items.size());
    items.forEach(writer);
    return this;
  }

  /** Writes the value's number, or 0 if it has none yet. */
  private boolean isFirst(Object value) {
    Integer known = numbers.putIfAbsent(value, numbers.size() + 1);
    number(known == null ? 0 : known);
    return known == null;
  }
}
