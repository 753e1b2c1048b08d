package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads untrusted bytes; whatever is wrong with them is an {@link InvalidDataException}. */
final class Decoder {
  private final ByteBuffer in;

  private Decoder(byte[] bytes) {
    this.in = ByteBuffer.wrap(bytes);
  }

  /** Reads one value, which must use all the bytes. */
  static <T> T decode(byte[] bytes, Function<Decoder, T> reader) {
    Decoder decoder = new Decoder(bytes);
    T value = reader.apply(decoder);
    require(!decoder.in.hasRemaining(), "there are bytes after its end");
    return value;
  }

  int small() {
    return available(Short.BYTES).getShort() & 0xffff;
  }

  /** A number that is not negative, and that leaves room for additions. */
  long number() {
    long value = available(Long.BYTES).getLong();
    require(value >= 0 && value < Long.MAX_VALUE - Integer.MAX_VALUE, "a number is out of range");
    return value;
  }

  boolean flag() {
    int value = small();
    require(value <= 1, "a flag is neither 0 nor 1");
    return value == 1;
  }

  Bytes fixed(int length) {
    byte[] value = new byte[length];
    available(length).get(value);
    return new Bytes(value);
  }

  Bytes digest() {
    return fixed(Bytes.DIGEST_LENGTH);
  }

  Bytes signature() {
    return fixed(SignatureScheme.SIGNATURE_LENGTH);
  }

  Bytes sized() {
    return fixed(small());
  }

  String text() {
    return sized().text();
  }

  NodeId node() {
    return new NodeId(digest().toString());
  }

  /** Refuses a format that this version does not know. */
  Decoder format(int known) {
    int format = small();
    if (format != known) {
      throw new InvalidDataException("its format is %d, not %d".formatted(format, known));
    }
    return this;
  }

  <T> @Nullable T optional(Function<Decoder, T> reader) {
    return flag() ? reader.apply(this) : null;
  }

  <T> List<T> list(int maxSize, Function<Decoder, T> reader) {
    int size = small();
    require(size <= maxSize, "a list is too long");
    List<T> values = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      values.add(reader.apply(this));
    }
    return List.copyOf(values);
  }

  private ByteBuffer available(int length) {
    require(in.remaining() >= length, "it is cut short");
    return in;
  }
}
