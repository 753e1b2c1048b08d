package io.mycelium.machine.warden;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The log of a node: all that its process prints. The warden opens the file; the process limits its
 * size, since it may outlive its warden. A full log is copied and emptied, not renamed: the JVM
 * itself writes to it as well, and would go on writing to the old one.
 */
public final class NodeLog extends OutputStream {
  /** The most bytes of a log; the one before it is kept beside it. */
  static final long MAX_BYTES = 16L << 20;

  private final Path file;
  private final long maxBytes;
  private final OutputStream out;

  /**
   * @param file the log
   * @param out appends to it
   */
  NodeLog(Path file, long maxBytes, OutputStream out) {
    this.file = file;
    this.maxBytes = maxBytes;
    this.out = out;
  }

  /** The log file of a node. */
  public static Path of(Path directory) {
    return directory.resolve("node.log");
  }

  /** Makes this process, which prints to a node's log, limit that log's size from now on. */
  public static void hold(Path directory) {
    holdFile(of(directory));
  }

  /**
   * Like {@link #hold}, for any process whose output is appended to this file, such as a detached
   * warden.
   */
  public static void holdFile(Path file) {
    NodeLog log = new NodeLog(file, MAX_BYTES, new FileOutputStream(FileDescriptor.out));
    System.setOut(new PrintStream(log, true, System.out.charset()));
    System.setErr(new PrintStream(log, true, System.err.charset()));
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int count) throws IOException {
    if (file.toFile().length() + count > maxBytes) {
      begin();
    }
    out.write(bytes, offset, count);
  }

  /** Works without a channel: one that an interrupted thread uses is closed, for all others too. */
  private void begin() throws IOException {
    try {
      Files.copy(
          file,
          file.resolveSibling(file.getFileName() + ".1"),
          StandardCopyOption.REPLACE_EXISTING);
    } finally {
      new FileOutputStream(file.toFile()).close();
    }
  }
}
