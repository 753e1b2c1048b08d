package io.mycelium.storage.volume;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** This node's snapshots, each a file of {@link Blocks}. */
public record SnapshotFiles(VolumeFiles files) {
  private Path of(String id) {
    return files.path(id, "blocks");
  }

  public boolean exists(String id) {
    return Files.exists(of(id)) || Files.exists(files.of(id));
  }

  /** Whether this node has an undamaged file of a snapshot. */
  public boolean isWhole(VolumeRecord snapshot) {
    try {
      content(snapshot).readInto((_, _) -> {});
      return true;
    } catch (IOException | VolumeException e) {
      return false;
    }
  }

  /** The content. Version 0.1.0 has stored a raw image that ends after its last data. */
  public Blocks.Content content(VolumeRecord snapshot) {
    boolean isPacked = Files.exists(of(snapshot.id()));
    Path file = isPacked ? of(snapshot.id()) : files.of(snapshot.id());
    if (Files.notExists(file)) {
      throw VolumeException.unavailable(
          "the file of snapshot %s is missing on node %s; put %s back, or delete the snapshot"
              .formatted(snapshot.name(), snapshot.copies().primary(), of(snapshot.id())));
    }
    return sink -> {
      try (InputStream in = Files.newInputStream(file)) {
        (isPacked ? Blocks.unpacking(in, snapshot) : Blocks.ofImage(in, 0, Files.size(file)))
            .readInto(sink);
      }
    };
  }

  /** Writes a whole file, in place of any earlier one. */
  public void write(String id, Blocks.Content content) {
    begin(id);
    append(id, content, true);
  }

  /** Starts a file, in place of any earlier one. */
  public void begin(String id) {
    files.delete(id);
    try (FileChannel file = files.create(of(id))) {
      Channels.newOutputStream(file).write(Blocks.beginning(id));
    } catch (IOException e) {
      throw files.failure(e);
    }
  }

  /** Adds blocks as long as the node has room; the last ones are forced to disk with the rest. */
  public void append(String id, Blocks.Content content, boolean isLast) {
    try (FileChannel file = FileChannel.open(of(id), APPEND)) {
      OutputStream out = Channels.newOutputStream(file);
      long limit = file.size() + files.freeBytes();
      content.readInto(
          (offset, data) -> {
            if (file.size() + data.length > limit) {
              throw files.noRoom(limit, "the data of the snapshot");
            }
            out.write(Blocks.packed(offset, data));
          });
      if (isLast) {
        out.write(Blocks.end());
        file.force(true);
      }
    } catch (IOException e) {
      throw files.failure(e);
    }
  }
}
