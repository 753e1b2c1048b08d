package io.mycelium.distribution.cache;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A bundle's content on disk: one file for each entry, addressed together as one byte sequence.
 * Separate files let a load link them instead of copying.
 */
final class ContentFiles {
  private final Path folder;
  private final List<Long> lengths;
  private final long[] starts;
  private final IntFunction<Path> names;

  /** The files in this folder. */
  ContentFiles(Path folder, ContentLayout layout) {
    this.folder = folder;
    this.names = index -> folder.resolve(Integer.toString(index));
    this.lengths = layout.files();
    this.starts = new long[lengths.size()];
    for (int i = 1; i < starts.length; i++) {
      starts[i] = starts[i - 1] + lengths.get(i - 1);
    }
  }

  /** The content as the end of one file, for reading only. */
  ContentFiles(Path file, long contentStart, long contentBytes) {
    this.folder = file.resolveSibling("");
    this.names = _ -> file;
    this.lengths = List.of(contentStart + contentBytes);
    // The file begins before the content.
    this.starts = new long[] {-contentStart};
  }

  /** An action on a range of one file. */
  @FunctionalInterface
  interface Part {
    /**
     * Runs the action.
     *
     * @param file the index of the file
     * @param position the offset of the range in the file
     * @param count the length of the range, more than 0
     */
    void of(int file, long position, long count) throws IOException;
  }

  /** The file of an entry. */
  Path file(int index) {
    return names.apply(index);
  }

  /** All files in order. */
  List<Path> files() {
    return IntStream.range(0, starts.length).mapToObj(this::file).toList();
  }

  /**
   * Creates the folder with hard links to existing files, which take no room.
   *
   * @param same files of the right length, by index
   * @return the indexes of the files that were linked
   */
  List<Integer> link(Map<Integer, Path> same) throws IOException {
    Files.createDirectory(folder);
    List<Integer> linked = new ArrayList<>();
    same.forEach(
        (index, path) -> {
          if (link(path, file(index))) {
            linked.add(index);
          }
        });
    return linked;
  }

  /** The extents of the existing files that share no chunk with another file. */
  List<Extent> extents(List<List<ContentLayout.Span>> ownChunks, Extents extents)
      throws IOException {
    List<Extent> found = new ArrayList<>();
    for (int i = 0; i < starts.length; i++) {
      if (!ownChunks.get(i).isEmpty() && Files.exists(file(i))) {
        found.addAll(extents.of(file(i)));
      }
    }
    return List.copyOf(found);
  }

  /**
   * Shares a chunk's storage with other content files, if the chunk is within one file on both
   * sides.
   *
   * @param chunk the chunk's position in this content
   * @param at its offset in the other content
   */
  boolean share(ContentLayout.Span chunk, ContentFiles to, long at, Extents extents)
      throws IOException {
    int file = fileAt(chunk.offset());
    int other = to.fileAt(at);
    long from = chunk.offset() - starts[file];
    long target = at - to.starts[other];
    if (from + chunk.lengthBytes() > lengths.get(file)
        || target + chunk.lengthBytes() > to.lengths.get(other)) {
      return false;
    }
    if (from == target && Files.isSameFile(file(file), to.file(other))) {
      return true;
    }
    // INVARIANT: a file that other bundles link is never written with unverified bytes.
    return extents.canShare()
        && Files.getAttribute(to.file(other), "unix:nlink").equals(1)
        && extents.share(file(file), from, to.writable(other), target, chunk.lengthBytes());
  }

  /** Creates the missing files at their full length. */
  void create() throws IOException {
    for (int i = 0; i < starts.length; i++) {
      if (!Files.exists(file(i))) {
        create(i);
      }
    }
    DurableFile.force(folder);
  }

  private void create(int index) throws IOException {
    try (FileChannel file =
        FileChannel.open(file(index), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      if (lengths.get(index) > 0) {
        file.write(ByteBuffer.allocate(1), lengths.get(index) - 1);
      }
    }
  }

  private static boolean link(Path from, Path to) {
    try {
      Files.createLink(to, from);
      return true;
    } catch (UnsupportedOperationException | IOException e) {
      // Some file systems have no hard links, and all limit their number; the file is then copied.
      return false;
    }
  }

  /**
   * Makes the files read-only, so that a component can't change a shared jar by mistake. This does
   * not stop a node that runs as root.
   */
  void protect() throws IOException {
    for (Path file : files()) {
      if (!file.toFile().setReadOnly()) {
        throw new IOException("%s can't be made read-only".formatted(file));
      }
    }
  }

  /** Makes a file writable, also an existing one that needs repair, and returns it. */
  private Path writable(int index) throws IOException {
    Path file = file(index);
    if (!Files.isWritable(file) && !file.toFile().setWritable(true, true)) {
      throw new IOException("%s can't be made writable".formatted(file));
    }
    return file;
  }

  private FileChannel openToWrite(int index) throws IOException {
    return FileChannel.open(writable(index), StandardOpenOption.WRITE);
  }

  /** Refuses files that do not have the length that they were created with. */
  void checkLengths() throws IOException {
    for (int i = 0; i < starts.length; i++) {
      try {
        long found = Files.size(file(i));
        if (found != lengths.get(i)) {
          throw new IOException(
              "%s has %d bytes, its manifest states %d".formatted(file(i), found, lengths.get(i)));
        }
      } catch (NoSuchFileException e) {
        throw new IOException(file(i) + " is missing", e);
      }
    }
  }

  /** Passes each file range that a range of the content covers to the action, in order. */
  void each(long position, long count, Part part) throws IOException {
    int file = fileAt(position);
    long from = position - starts[file];
    long left = count;
    while (left > 0) {
      if (file == starts.length) {
        throw new EOFException("the content ends before byte " + (position + count));
      }
      long here = Math.min(left, lengths.get(file) - from);
      if (here > 0) {
        part.of(file, from, here);
      }
      left -= here;
      from = 0;
      file++;
    }
  }

  /** The last file that begins at this byte or before it. */
  private int fileAt(long position) {
    int low = 0;
    int high = starts.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (starts[middle] <= position) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** A reader for one thread. */
  Reader reader() {
    return new Reader();
  }

  /** The files opened for writing by several threads. */
  Writer writer() {
    return new Writer();
  }

  /** Reads the content; holds one open file. Not safe for use by several threads. */
  final class Reader implements Closeable {
    private @Nullable FileChannel open;
    private int index;

    /** Fills a buffer. */
    void read(ByteBuffer buffer, long position) throws IOException {
      int begin = buffer.position();
      int limit = buffer.limit();
      try {
        each(
            position,
            buffer.remaining(),
            (file, from, count) -> {
              long at = from;
              buffer.limit(buffer.position() + (int) count);
              while (buffer.hasRemaining()) {
                int read = channel(file).read(buffer, at);
                if (read < 0) {
                  throw new EOFException("%s ends before byte %d".formatted(file(file), at + 1));
                }
                at += read;
              }
              buffer.limit(limit);
            });
      } catch (IOException e) {
        buffer.limit(limit).position(begin);
        throw e;
      }
    }

    /** Sends a range of the content to the target, file by file. */
    void send(long position, long count, SharedContent.Target target) throws IOException {
      each(position, count, (file, from, bytes) -> target.write(channel(file), from, bytes));
    }

    private FileChannel channel(int file) throws IOException {
      FileChannel now = open;
      if (now == null || index != file) {
        close();
        now = FileChannel.open(file(file), StandardOpenOption.READ);
        open = now;
        index = file;
      }
      return now;
    }

    @Override
    public void close() throws IOException {
      FileChannel now = open;
      open = null;
      if (now != null) {
        now.close();
      }
    }
  }

  /** Writes the content. Files that were written are held open until they are forced. */
  final class Writer implements Closeable {
    /** The most files that are held open. */
    private static final int MAX_OPEN = 64;

    private final @Nullable FileChannel[] open = new FileChannel[starts.length];
    private int opened;
    private boolean closed;
    private final boolean[] unforced = new boolean[starts.length];

    /** Writes the remaining bytes. */
    void write(ByteBuffer bytes, long position) throws IOException {
      int limit = bytes.limit();
      each(
          position,
          bytes.remaining(),
          (file, from, count) -> {
            bytes.limit(bytes.position() + (int) count);
            use(
                file,
                channel -> {
                  long at = from;
                  while (bytes.hasRemaining()) {
                    at += channel.write(bytes, at);
                  }
                });
            bytes.limit(limit);
            // After the write: a concurrent force covers only the chunks that were logged before
            // it.
            synchronized (this) {
              unforced[file] = true;
            }
          });
    }

    /** Includes this range in the next force, since another writer may have written it. */
    void touch(long position, long count) throws IOException {
      each(
          position,
          count,
          (file, from, bytes) -> {
            synchronized (this) {
              unforced[file] = true;
            }
          });
    }

    /** Forces to disk what was written before this call. */
    void force() throws IOException {
      for (int file : takeUnforced()) {
        boolean forced = false;
        try {
          use(file, channel -> channel.force(false));
          forced = true;
        } finally {
          if (!forced) {
            synchronized (this) {
              unforced[file] = true;
            }
          }
        }
      }
    }

    private synchronized List<Integer> takeUnforced() {
      List<Integer> taken = new ArrayList<>();
      for (int i = 0; i < unforced.length; i++) {
        if (unforced[i]) {
          unforced[i] = false;
          taken.add(i);
        }
      }
      return taken;
    }

    private void use(int file, ChannelUse use) throws IOException {
      FileChannel held = held(file);
      if (held != null) {
        use.apply(held);
        return;
      }
      try (FileChannel channel = openToWrite(file)) {
        use.apply(channel);
      }
    }

    private synchronized @Nullable FileChannel held(int file) throws IOException {
      if (closed) {
        // A file opened now would never be closed, and complete content is read-only.
        throw new IOException(file(file) + " is not written any more");
      }
      FileChannel now = open[file];
      if (now == null && opened < MAX_OPEN) {
        now = openToWrite(file);
        open[file] = now;
        opened++;
      }
      return now;
    }

    @Override
    public synchronized void close() throws IOException {
      closed = true;
      for (int i = 0; i < open.length; i++) {
        FileChannel each = open[i];
        open[i] = null;
        if (each != null) {
          each.close();
        }
      }
    }
  }

  @FunctionalInterface
  private interface ChannelUse {
    void apply(FileChannel channel) throws IOException;
  }
}
