package io.mycelium.consensus.bft;

import io.mycelium.api.NodeId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the binary form that {@link Decoder} reads. */
final class Encoder {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream(256);

  /** A number from 0 to 65,535. */
  Encoder small(int value) {
    if (value >>> 16 != 0) {
      throw new IllegalArgumentException("%d does not fit into two bytes".formatted(value));
    }
    out.write(value >>> 8);
    out.write(value);
    return this;
  }

  Encoder number(long value) {
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    return this;
  }

  Encoder flag(boolean value) {
    return small(value ? 1 : 0);
  }

  /** Bytes whose length the reader knows. */
  Encoder fixed(Bytes value) {
    out.writeBytes(value.array());
    return this;
  }

  Encoder sized(Bytes value) {
    return small(value.length()).fixed(value);
  }

  Encoder text(String value) {
    return sized(Bytes.of(value));
  }

  Encoder node(NodeId node) {
    return fixed(new Bytes(HexFormat.of().parseHex(node.value())));
  }

  Encoder add(Encodable value) {
    value.write(this);
    return this;
  }

  Encoder optional(@Nullable Encodable value) {
    return value == null ? flag(false) : flag(true).add(value);
  }

  Encoder list(List<? extends Encodable> values) {
    small(values.size());
    values.forEach(this::add);
    return this;
  }

  Encoder digests(List<Bytes> values) {
    small(values.size());
    values.forEach(this::fixed);
    return this;
  }

  Bytes toBytes() {
    return new Bytes(out.toByteArray());
  }
}
