package io.mycelium.consensus.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** The stored form of a text: its length as two bytes, then UTF-8. */
final class Texts {
  private Texts() {}

  static int size(String text) {
    return text.getBytes(UTF_8).length;
  }

  static void write(DataOutput out, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  static String read(DataInput in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedShort()];
    in.readFully(bytes);
    return new String(bytes, UTF_8);
  }
}
