package io.mycelium.distribution.bundle;

import io.mycelium.distribution.FileTree;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Makes the tree of a program from its {@link Pack packs}. Whatever they hold, it writes only
 * inside the tree, never through a link or over a file, and no more than the manifest states.
 */
final class PackReader {
  private static final int BUFFER_BYTES = 64 << 10;

  /** A network file system reports the size of its transfers as that of a block. */
  private static final int MAX_BLOCK_BYTES = 64 << 10;

  private final Path entries;
  private final Path top;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long bytesLeft;
  private long pathsLeft;
  private Path checkedFolder;

  private PackReader(Path entries, Path top, Unpacked size) {
    this.entries = entries;
    this.top = top;
    this.bytesLeft = size.bytes();
    this.pathsLeft = size.paths();
    this.checkedFolder = top;
  }

  /**
   * Replaces the entries in a folder with the tree. The caller deletes it after a failure.
   *
   * @param keepFreeBytes the bytes that must stay free on the disk
   */
  static void unpack(List<Entry> listed, Unpacked size, Path folder, long keepFreeBytes)
      throws IOException {
    List<Entry> packs = listed.stream().filter(is -> is.path().startsWith(Pack.PREFIX)).toList();
    requireSpace(packBytes(listed), size, folder, keepFreeBytes);
    Path entries = folder.resolveSibling(folder.getFileName() + ".entries");
    FileTree.delete(entries);
    Files.move(folder, entries);
    try {
      PackReader reader = new PackReader(entries, Files.createDirectory(folder).toRealPath(), size);
      for (Entry pack : packs) {
        reader.read(pack.path());
      }
      if (reader.bytesLeft != 0 || reader.pathsLeft != 0) {
        throw Extras.malformed("the packs hold less than the manifest states");
      }
      for (Entry entry : listed) {
        if (!entry.path().startsWith(Pack.PREFIX) && Files.exists(entries.resolve(entry.path()))) {
          throw Extras.malformed("no record names the entry '%s'".formatted(entry.path()));
        }
      }
    } finally {
      FileTree.delete(entries);
    }
  }

  /** The length of the packs among some entries. */
  static long packBytes(List<Entry> listed) {
    return listed.stream()
        .filter(entry -> entry.path().startsWith(Pack.PREFIX))
        .mapToLong(Entry::lengthBytes)
        .sum();
  }

  private static void requireSpace(long packBytes, Unpacked size, Path folder, long keepFreeBytes)
      throws IOException {
    FileStore disk = Files.getFileStore(folder);
    // Each file, link and folder may take up to one block more than its bytes.
    long bytes = packBytes + size.paths() * Math.min(disk.getBlockSize(), MAX_BLOCK_BYTES);
    long free = disk.getUsableSpace();
    if (bytes > free - keepFreeBytes) {
      throw new IOException(
          "unpacking needs %d bytes and leaves %d free, but the file system of %s has %d: free space there"
              .formatted(bytes, keepFreeBytes, folder, free));
    }
  }

  private void read(String pack) throws IOException {
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Files.newInputStream(entries.resolve(pack)), BUFFER_BYTES))) {
      for (int kind = in.read(); kind >= 0; kind = in.read()) {
        readRecord(kind, in);
      }
    } catch (EOFException | CharacterCodingException e) {
      throw Extras.malformed("%s ends inside a record, or has a name not in UTF-8".formatted(pack));
    } catch (FileAlreadyExistsException e) {
      throw new IOException(
          ("the bundle has %s twice; if two names differ only by case or by the form of an accent,"
                  + " this file system takes them for one: rename one")
              .formatted(e.getFile()),
          e);
    } catch (InvalidPathException e) {
      throw new IOException(
          "the node can't write the name '%s': install the locale C.UTF-8, and start it again"
              .formatted(e.getInput()),
          e);
    }
  }

  private void readRecord(int kind, DataInputStream in) throws IOException {
    Path file = place(Pack.readText(in));
    switch (kind) {
      case Pack.FOLDER -> Files.createDirectory(file);
      case Pack.LINK -> {
        String target = Pack.readText(in);
        Program.link(file, target.equals(".") ? top : top.resolve(Pack.checkPath(target)));
      }
      case Pack.FILE, Pack.ENTRY -> {
        int executable = in.readUnsignedByte();
        if (executable > 1) {
          throw Extras.malformed(
              "a pack has the executable byte %d instead of 0 or 1".formatted(executable));
        }
        if (kind == Pack.FILE) {
          copy(in, file);
        } else {
          move(Pack.readText(in), file);
        }
        if (executable == 1) {
          Program.makeExecutable(file);
        }
      }
      default -> throw Extras.malformed("a pack has a record of the unknown kind " + kind);
    }
  }

  private Path place(String path) throws IOException {
    if (--pathsLeft < 0) {
      throw Extras.malformed("the packs hold more paths than the manifest states");
    }
    Path file = top.resolve(Pack.checkPath(path));
    Path folder = file.resolveSibling("");
    // INVARIANT: nothing is ever replaced, so a folder that was checked stays a folder.
    if (!folder.equals(checkedFolder)
        && !(Files.isDirectory(folder) && folder.toRealPath().equals(folder))) {
      throw Extras.malformed("'%s' is in no folder of the packs".formatted(Names.shorten(path)));
    }
    checkedFolder = folder;
    return file;
  }

  private void copy(DataInputStream in, Path file) throws IOException {
    long left = counted(in.readLong());
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
      while (left > 0) {
        int count = (int) Math.min(left, buffer.length);
        in.readFully(buffer, 0, count);
        out.write(buffer, 0, count);
        left -= count;
      }
    }
  }

  private void move(String entry, Path file) throws IOException {
    Path stored = entries.resolve(Pack.checkPath(entry));
    if (entry.startsWith(Pack.PREFIX) || !Files.isRegularFile(stored)) {
      throw Extras.malformed(
          "'%s' is no unused file of the bundle".formatted(Names.shorten(entry)));
    }
    var _ = counted(Files.size(stored));
    Files.move(stored, file);
  }

  private long counted(long bytes) {
    if (bytes < 0 || bytes > bytesLeft) {
      throw Extras.malformed("the packs hold more bytes than the manifest states");
    }
    bytesLeft -= bytes;
    return bytes;
  }
}
