package io.mycelium.storage.volume;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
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
  private boolean hasFailed;

  /** Makes no file before the first block. */
  public ReplacedBlocks(VolumeFiles files, VolumeRecord volume) {
    this.files = files;
    this.volume = volume;
  }

  private Path path(long number) {
    return files.path(volume.id(), number + ".replaced");
  }

  /** The numbers of the volume's files on this node, also those of earlier rebuilds. */
  public List<Integer> numbers() {
    return files.matching(volume.id() + ".*.replaced").stream()
        .map(file -> file.toFile().getName().split("\\.", -1)[1])
        .filter(text -> text.matches("\\d{1,9}"))
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  /** The number of this rebuild's file, once it has kept a block. */
  public int number() {
    return Objects.requireNonNull(number);
  }

  /** Whether the last blocks that were offered could not be kept. */
  public boolean hasFailed() {
    return hasFailed;
  }

  /** Returns when the blocks, given by their offsets, are on disk. */
  public void keep(Map<Long, byte[]> blocks) throws IOException {
    hasFailed = true;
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
    hasFailed = false;
  }

  private int begin() throws IOException {
    synchronized (files) {
      int free = numbers().stream().mapToInt(it -> it).max().orElse(0) + 1;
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
      AtomicBoolean hasBlock = new AtomicBoolean();
      try (InputStream in = Files.newInputStream(path(number))) {
        Blocks.unpacking(in, volume)
            .readInto(
                (offset, data) -> {
                  hasBlock.set(true);
                  sink.accept(offset, data);
                });
      } catch (VolumeException e) {
        onDamage.run();
      }
      if (!hasBlock.get()) {
        throw new VolumeException(
            VolumeException.Reason.INVALID,
            "%s has no undamaged block of this volume; choose another number"
                .formatted(path(number)));
      }
    };
  }
}
