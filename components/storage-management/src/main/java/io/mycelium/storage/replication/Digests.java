package io.mycelium.storage.replication;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Digests of a file's blocks: half of a SHA-256, or zeroes for a block of zeroes. */
final class Digests {
  static final int BYTES = 16;
  static final int QUESTION_BYTES = 16;

  /** The blocks of one question, and the factor between the sizes of blocks. */
  static final int FAN_OUT = 16;

  static final int MAX_BLOCK_BYTES = 1 << 20;

  private static final byte[] ZEROES = new byte[MAX_BLOCK_BYTES];

  private final FileChannel file;
  private final byte[] buffer = new byte[MAX_BLOCK_BYTES];
  private final MessageDigest sha256;

  Digests(FileChannel file) {
    this.file = file;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The digests of consecutive blocks. */
  byte[] of(long offset, int blockBytes, int count) throws IOException {
    byte[] digests = new byte[count * BYTES];
    for (int index = 0; index < count; index++) {
      byte[] bytes = read(offset + (long) index * blockBytes, blockBytes);
      if (!isZero(bytes, 0, blockBytes)) {
        sha256.update(bytes, 0, blockBytes);
        System.arraycopy(sha256.digest(), 0, digests, index * BYTES, BYTES);
      }
    }
    return digests;
  }

  /** The result begins with the bytes, and is valid until the next call. */
  byte[] read(long offset, int length) throws IOException {
    ByteBuffer block = ByteBuffer.wrap(buffer, 0, length);
    while (block.hasRemaining()) {
      if (file.read(block, offset + block.position()) < 0) {
        throw new EOFException("the file is shorter than its volume");
      }
    }
    return buffer;
  }

  static boolean isZero(byte[] bytes, int from, int length) {
    return Arrays.equals(bytes, from, from + length, ZEROES, 0, length);
  }

  static ByteBuffer question(long offset, int blockBytes, int count) {
    return ByteBuffer.allocate(QUESTION_BYTES)
        .putLong(offset)
        .putInt(blockBytes)
        .putInt(count)
        .flip();
  }

  /** Answers questions; it ends by an exception when the stream does. */
  void answer(ByteChannel stream) throws IOException {
    while (true) {
      ByteBuffer question = Wire.read(stream, QUESTION_BYTES);
      long offset = question.getLong();
      int blockBytes = Math.clamp(question.getInt(), 1, MAX_BLOCK_BYTES);
      int count = Math.clamp(question.getInt(), 1, FAN_OUT);
      Wire.write(stream, ByteBuffer.wrap(of(offset, blockBytes, count)));
    }
  }
}
