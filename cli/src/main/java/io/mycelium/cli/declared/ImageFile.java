package io.mycelium.cli.declared;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.Refusals;
import io.mycelium.fleet.client.ApiClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * A file that is sent to a component in parts, without those that hold only zeroes.
 *
 * @param size the bytes of its content
 * @param head its first eight bytes
 */
record ImageFile(Path file, long size, String head) {
  private static final String BYTES = "application/octet-stream";
  private static final int PART_BYTES = 4 << 20;
  private static final int HEAD_BYTES = 8;
  private static final int TRAILER_BYTES = 4096;

  /** A last block after whole mebibytes that begins with {@code trailer} is not content. */
  static ImageFile open(Path file, String trailer) {
    try (FileChannel image = FileChannel.open(file)) {
      long size = Files.isDirectory(file) ? 0 : image.size();
      boolean hasTrailer =
          !trailer.isEmpty()
              && size % (1 << 20) == TRAILER_BYTES
              && textAt(image, size - TRAILER_BYTES, trailer.length()).equals(trailer);
      return new ImageFile(
          file,
          hasTrailer ? size - TRAILER_BYTES : size,
          size == 0 ? "" : textAt(image, 0, HEAD_BYTES));
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  private static String textAt(FileChannel file, long offset, int length) throws IOException {
    return new String(
        Channels.newInputStream(file.position(offset)).readNBytes(length), ISO_8859_1);
  }

  /** Posts each part to the target followed by its offset, and last an empty one at the size. */
  JsonNode upload(ApiClient client, String target, LongConsumer progress) {
    byte[] zeroes = new byte[PART_BYTES];
    try (InputStream image = Files.newInputStream(file)) {
      for (long offset = 0; offset < size; offset += PART_BYTES) {
        byte[] part = new byte[(int) Math.min(PART_BYTES, size - offset)];
        if (image.readNBytes(part, 0, part.length) < part.length) {
          throw new IOException("it has become shorter");
        }
        if (!Arrays.equals(part, 0, part.length, zeroes, 0, part.length)) {
          var _ = client.post(target + offset, BYTES, part);
        }
        progress.accept(offset);
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
    return client.post(target + size, BYTES, new byte[0]);
  }
}
