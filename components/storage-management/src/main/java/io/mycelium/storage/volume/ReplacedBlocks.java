package io.mycelium.storage.volume;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The blocks that one rebuild has replaced in another copy although no known write explains the
 * difference. The source may have been the damaged copy, so they are kept in a file {@code
 * ID.N.replaced} of {@link Blocks}.
 */
public final class ReplacedBlocks {
  private final VolumeFiles files;
  private final VolumeRecord volume;
  private @Nullable Integer number;

  /** Makes no file before the first block. */
  public ReplacedBlocks(VolumeFiles files, VolumeRecord volume) {
    this.files = files;
    this.volume = volume;
  }

  private Path path(long number) {
    return files.path(volume.id(), number + ".replaced");
  }

  /** The number of the file, if a block was kept. */
  public Optional<Integer> number() {
    return Optional.ofNullable(number);
  }

  /** Returns when the blocks, given by their offsets, are on disk. */
  public void keep(Map<Long, byte[]> blocks) throws IOException {
    try {
      files.requireRoom(blocks.values().stream().mapToLong(it -> it.length).sum());
    } catch (VolumeException e) {
      throw new IOException("the blocks that it would lose can't be kept: " + e.getMessage(), e);
    }
    if (number == null) {
      number = begin();
    }
    try (FileChannel file = FileChannel.open(path(number), WRITE)) {
      file.position(file.size() - Blocks.end().length);
      for (var block : blocks.entrySet()) {
        write(file, Blocks.packed(block.getKey(), block.getValue()));
      }
      write(file, Blocks.end());
      file.force(true);
    }
  }

  private int begin() throws IOException {
    synchronized (files) {
      int free = 1;
      while (Files.exists(path(free))) {
        free++;
      }
      try (FileChannel file = files.create(path(free))) {
        write(file, Blocks.beginning(volume.id()));
        write(file, Blocks.end());
      }
      return free;
    }
  }

  private static void write(FileChannel file, byte[] bytes) throws IOException {
    for (ByteBuffer left = ByteBuffer.wrap(bytes); left.hasRemaining(); ) {
      var _ = file.write(left);
    }
  }

  /**
   * The blocks of a file up to its first damaged one. A crash damages only the blocks that were
   * being added, and the rebuild had not replaced those yet.
   *
   * @param onDamage runs if the file ends early or has a damaged block
   */
  public Blocks.Content content(long number, Runnable onDamage) {
    if (Files.notExists(path(number))) {
      throw new VolumeException(
          VolumeException.Reason.INVALID,
          "there is no file %s; name the node that has it, and the number in its name"
              .formatted(path(number)));
    }
    return sink -> {
      try (InputStream in = Files.newInputStream(path(number))) {
        Blocks.unpacking(in, volume).readInto(sink);
      } catch (VolumeException e) {
        onDamage.run();
      }
    };
  }
}
