package io.mycelium.audit.saved;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Reads what {@link SavedOutput} wrote. Shared values become one object in the heap again. */
public final class SavedInput {
  private final ByteBuffer in;
  private final List<Object> shared = new ArrayList<>();

  SavedInput(ByteBuffer in) {
    this.in = in;
  }

  /** Reads a number. */
  public long number() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte group = in.get();
      value |= (group & 0x7fL) << shift;
      if (group >= 0) {
        return value;
      }
    }
  }

  /** Reads bytes. */
  public byte[] bytes() {
    byte[] value = new byte[count()];
    in.get(value);
    return value;
  }

  /** Reads a text. */
  public String text() {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  /** Reads a shared text. */
  public String sharedText() {
    int number = (int) number();
    return number == 0 ? share(text()) : (String) shared.get(number - 1);
  }

  /** Reads the state of an entity. */
  public <S> S state(EventCodec<S> codec, Class<S> type) {
    int number = (int) number();
    return number == 0
        ? share(codec.decode(new Payload(text(), (int) number(), bytes())))
        : type.cast(shared.get(number - 1));
  }

  /** Runs the reader once for each item. */
  public void each(Runnable reader) {
    for (int left = count(); left > 0; left--) {
      reader.run();
    }
  }

  /** Reads the number of the items or bytes that follow. */
  public int count() {
    return (int) Objects.checkIndex(number(), in.remaining() + 1L);
  }

  private <T> T share(T value) {
    shared.add(value);
    return value;
  }
}
