package io.mycelium.consensus.bft;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Bytes that compare by content. Nobody may change the array. */
final class Bytes {
  static final int DIGEST_LENGTH = 32;

  private final byte[] array;

  Bytes(byte[] array) {
    this.array = array;
  }

  static Bytes of(String text) {
    return new Bytes(text.getBytes(UTF_8));
  }

  byte[] array() {
    return array;
  }

  int length() {
    return array.length;
  }

  String text() {
    return new String(array, UTF_8);
  }

  Bytes digest() {
    try {
      return new Bytes(MessageDigest.getInstance("SHA-256").digest(array));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java platform has no SHA-256", e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that && Arrays.equals(array, that.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(array);
  }
}
