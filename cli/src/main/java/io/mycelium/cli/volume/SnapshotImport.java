package io.mycelium.cli.volume;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Sends a raw image, or the file of a volume's copy, to a node as a snapshot. */
record SnapshotImport(VolumeTasks tasks) {
  private static final String BYTES = "application/octet-stream";
  private static final int PART_BYTES = 4 << 20;
  private static final byte[] LABEL = "MYCELVOL".getBytes(US_ASCII);
  private static final byte[] BLOCKS = "MYCELSN1".getBytes(US_ASCII);
  private static final int LABEL_BYTES = 4096;

  JsonNode load(String name, Path file, @Nullable String on) throws InterruptedException {
    if (file.toString().endsWith(".qcow2")) {
      throw new RefusedException(
          "%s is no raw image; make one with 'qemu-img convert -O raw FILE RAW'".formatted(file));
    }
    try (FileChannel image = FileChannel.open(file)) {
      long size = Files.isDirectory(file) ? 0 : contentBytes(image);
      if (size == 0) {
        throw new RefusedException("%s is empty or no file; name a raw image".formatted(file));
      }
      if (hasAt(image, 0, BLOCKS)) {
        throw new RefusedException(
            "%s is no raw image. Copy an ID.blocks file into the same folder of a running node, and run 'mycelium volume move --snapshot NAME --to NODE'; an ID.N.replaced file is for 'mycelium volume recover --put-back'"
                .formatted(file));
      }
      Map<String, String> options = on == null ? Map.of() : Map.of("node", tasks.fleet.nodeId(on));
      // The resident keeps the component loaded during the transfer.
      tasks.ensureResident();
      JsonNode snapshot = tasks.run("import", Map.of("name", name, "size", size), options);
      try {
        return send(Channels.newInputStream(image.position(0)), size, snapshot);
      } catch (RefusedException e) {
        throw new RefusedException(
            tasks
                .output
                .display()
                .named(
                    "%s; repeat the command, or free the room with 'mycelium volume delete --snapshot %s'"
                        .formatted(e.getMessage(), name)),
            e);
      }
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }

  /** The file of a copy ends with a label, which is not content. */
  static long contentBytes(FileChannel image) throws IOException {
    long size = image.size();
    boolean hasLabel = size % (1 << 20) == LABEL_BYTES && hasAt(image, size - LABEL_BYTES, LABEL);
    return hasLabel ? size - LABEL_BYTES : size;
  }

  private static boolean hasAt(FileChannel file, long offset, byte[] bytes) throws IOException {
    return Arrays.equals(
        Channels.newInputStream(file.position(offset)).readNBytes(bytes.length), bytes);
  }

  private JsonNode send(InputStream image, long size, JsonNode snapshot) throws IOException {
    ApiClient client = tasks.fleet.clientOfNode(snapshot.path("node").asText());
    String path =
        "%s?id=%s&offset=".formatted(VolumeTasks.contentOf(snapshot), snapshot.path("id").asText());
    LongConsumer progress = tasks.progress(size);
    byte[] zeroes = new byte[PART_BYTES];
    for (long offset = 0; offset < size; offset += PART_BYTES) {
      byte[] part = new byte[(int) Math.min(PART_BYTES, size - offset)];
      if (image.readNBytes(part, 0, part.length) < part.length) {
        throw new IOException("it has become shorter");
      }
      if (!Arrays.equals(part, 0, part.length, zeroes, 0, part.length)) {
        var _ = client.post(path + offset, BYTES, part);
      }
      progress.accept(offset);
    }
    return client.post(path + size, BYTES, new byte[0]);
  }
}
