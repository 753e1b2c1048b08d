package io.mycelium.cli.volume;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;

/** Saves a snapshot as a sparse raw image, which gets its name only when it is whole. */
record SnapshotExport(VolumeTasks tasks) {
  JsonNode save(String name, Path file) throws InterruptedException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException("%s exists; name a new file".formatted(file));
    }
    JsonNode snapshot = tasks.run("export", Map.of("name", name));
    // The resident keeps the component loaded during the transfer.
    tasks.ensureResident();
    Path draft = Path.of("%s.%s.partial".formatted(file.toAbsolutePath(), UUID.randomUUID()));
    draft.toFile().deleteOnExit();
    try {
      try {
        download(snapshot, draft);
        Files.move(draft, file);
        DurableFile.force(draft.resolveSibling(""));
      } finally {
        Files.deleteIfExists(draft);
      }
      return snapshot;
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be written: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }

  private void download(JsonNode snapshot, Path draft) throws IOException {
    long size = snapshot.path("size-bytes").asLong();
    String node = snapshot.path("node").asText();
    try (FileChannel out =
        FileChannel.open(draft, Set.of(CREATE_NEW, WRITE), DurableFile.OWNER_ONLY)) {
      var _ = out.write(ByteBuffer.allocate(1), size - 1);
      Image image = new Image(out, tasks.progress(size));
      String cause = "it has ended too early";
      try {
        tasks.fleet.clientOfNode(node).download(VolumeTasks.contentOf(snapshot), image);
      } catch (UndecidedException e) {
        cause = String.valueOf(e.getMessage());
      }
      if (!image.isWhole) {
        throw new RefusedException(
            tasks
                .output
                .display()
                .named(
                    "the transfer has failed: %s; repeat it, and see the log of node %s, which reports a damaged snapshot"
                        .formatted(cause, node)));
      }
      out.force(true);
    }
  }

  /** Writes the blocks of the component's stream at their offsets; the node has checked them. */
  static final class Image extends OutputStream {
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
