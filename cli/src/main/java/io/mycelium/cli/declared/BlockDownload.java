package io.mycelium.cli.declared;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;

/**
 * Saves a component's stream of blocks as a sparse file, which gets its name only when it is whole.
 */
final class BlockDownload {
  private BlockDownload() {}

  static void save(ApiClient client, String route, Path file, long size, LongConsumer progress) {
    Path draft = Path.of("%s.%s.partial".formatted(file.toAbsolutePath(), UUID.randomUUID()));
    draft.toFile().deleteOnExit();
    try {
      try {
        download(client, route, draft, size, progress);
        Files.move(draft, file);
        DurableFile.force(draft.resolveSibling(""));
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file, e);
    }
  }

  private static void download(
      ApiClient client, String route, Path draft, long size, LongConsumer progress)
      throws IOException {
    try (FileChannel out =
        FileChannel.open(draft, Set.of(CREATE_NEW, WRITE), DurableFile.OWNER_ONLY)) {
      var _ = out.write(ByteBuffer.allocate(1), size - 1);
      Image image = new Image(out, progress);
      String cause = "it has ended too early";
      try {
        client.download(route, image);
      } catch (UndecidedException e) {
        cause = String.valueOf(e.getMessage());
      }
      if (!image.isWhole) {
        throw new RefusedException(
            "the transfer has failed: %s; if it fails again, the source may be damaged"
                .formatted(cause));
      }
      out.force(true);
    }
  }

  /** Writes the blocks of the component's stream at their offsets; the node has checked them. */
  private static final class Image extends OutputStream {
    private static final int PREAMBLE_BYTES = 40;
    private static final int HEADER_BYTES = 16;

    private final FileChannel file;
    private final LongConsumer progress;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private int skipped;
    private long offset;
    private int remaining;
    boolean isWhole;

    Image(FileChannel file, LongConsumer progress) {
      this.file = file;
      this.progress = progress;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      for (int at = from; at < from + length; ) {
        if (skipped < PREAMBLE_BYTES) {
          skipped++;
          at++;
        } else if (remaining > 0) {
          int count =
              file.write(
                  ByteBuffer.wrap(bytes, at, Math.min(remaining, from + length - at)), offset);
          at += count;
          offset += count;
          remaining -= count;
        } else if (!header.put(bytes[at++]).hasRemaining()) {
          offset = header.flip().getLong();
          remaining = header.getInt();
          header.clear();
          isWhole = offset < 0;
          progress.accept(Math.max(0, offset));
        }
      }
    }
  }
}
