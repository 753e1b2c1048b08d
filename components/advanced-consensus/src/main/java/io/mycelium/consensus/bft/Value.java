package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

/**
 * A submitted value.
 *
 * @param request tells a repeated request from another one with the same content
 */
record Value(Bytes request, Bytes content) implements Message {
  static final int MAX_BYTES = 16 * 1024;

  static Value read(Decoder in) {
    Value value = new Value(in.digest(), in.sized());
    require(value.content.length() <= MAX_BYTES, "a value is too large");
    return value;
  }

  @Override
  public void write(Encoder out) {
    out.fixed(request).sized(content);
  }

  Bytes digest() {
    return encoded().digest();
  }

  int encodedLength() {
    return request.length() + Short.BYTES + content.length();
  }
}
