package io.mycelium.storage.volume;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file as a {@link Medium}. One that is not writable ignores writes. */
record FileMedium(FileChannel file, boolean isWritable) implements Medium {
  static FileMedium open(Path path, boolean isWritable) throws IOException {
    return new FileMedium(
        isWritable
            ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
            : FileChannel.open(path),
        isWritable);
  }

  @Override
  public long length() throws IOException {
    return file.size();
  }

  @Override
  public ByteBuffer read(long offset, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, offset + bytes.position()) < 0) {
        throw new EOFException("the file ends too early");
      }
    }
    return bytes.flip();
  }

  @Override
  public void write(long offset, ByteBuffer bytes) throws IOException {
    for (ByteBuffer left = bytes.slice(); isWritable && left.hasRemaining(); ) {
      var _ = file.write(left, offset + left.position());
    }
  }

  @Override
  public void force() throws IOException {
    if (isWritable) {
      file.force(false);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
