package io.mycelium.node.attempt;

import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Bounds the disk space that the attempts of a node take for copies of their inputs. */
public final class InputCopies {
  /** A file system may refuse writes while it reports this much as free. */
  private static final long FULL_BYTES = 16L << 20;

  private final FreeSpace freeSpace;
  private final long keepFreeBytes;

  /** The bytes for each attempt's folder; they count until the folder is deleted. */
  private final Map<Path, Long> held = new HashMap<>();

  /** The copies leave {@code keepFreeBytes} of the disk free. */
  public InputCopies(FreeSpace freeSpace, long keepFreeBytes) {
    this.freeSpace = freeSpace;
    this.keepFreeBytes = keepFreeBytes;
  }

  /** Whether the disk of a folder, which may not exist yet, is so full that writes fail. */
  boolean isFull(Path folder) {
    try {
      return freeSpace.usableBytes(Files.exists(folder) ? folder : folder.resolveSibling(""))
          <= Math.min(keepFreeBytes, FULL_BYTES);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Reserves room for an attempt. Several attempts share half of the free space, so that their
   * outputs still fit.
   *
   * @throws FileStoreException UNAVAILABLE while other attempts hold the room, else NO_ROOM
   */
  synchronized void reserve(Path folder, long bytes) {
    held.keySet().removeIf(Files::notExists);
    long others = held.values().stream().mapToLong(Long::longValue).sum();
    long free;
    try {
      free = Math.max(0, freeSpace.usableBytes(folder) - keepFreeBytes);
    } catch (IOException e) {
      throw FileStoreException.io("measure the free space", e);
    }
    if (others > 0 && others + bytes > free / 2) {
      throw new FileStoreException(
          Reason.UNAVAILABLE, "the inputs of other attempts take the room on the node's disk");
    }
    if (bytes > free) {
      throw new FileStoreException(
          Reason.NO_ROOM,
          "no room for a copy of the inputs, %d bytes: the node's disk has %d bytes more than mycelium.files.keep-free; free space on it"
              .formatted(bytes, free));
    }
    held.put(folder, bytes);
  }
}
