package io.mycelium.runtime.confinement;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The {@link NodeLease leases} of a node, one file for each JVM. A file is overwritten in place, so
 * that a renewal needs no free disk space; a checksum exposes a read that overlaps a write.
 *
 * @param folder the parent of the working folders of the node's component processes
 */
public record LeaseFiles(Path folder) {
  private static final String SUFFIX = ".lease";
  private static final String SEPARATOR = "@";

  /**
   * The name of a node in the marks of its processes, in its control groups and in its leases. A
   * copy of the node's directory has the same id, but another name.
   */
  public String owner(String node) {
    return node + SEPARATOR + DirectoryTag.of(folder);
  }

  /**
   * Whether a lease came with a copy of another directory, so that its processes are not this
   * node's.
   *
   * @param pid the process id of this node's JVM; 0 if it has none
   */
  public boolean isCopied(NodeLease lease, long pid) {
    return lease.pid() != pid && !lease.node().endsWith(owner(""));
  }

  /** The leases of exited JVMs from when this folder had another path, given without links. */
  public List<NodeLease> leftAt(Path formerFolder) {
    return read().stream()
        .filter(lease -> lease.node().endsWith(SEPARATOR + DirectoryTag.ofReal(formerFolder)))
        .filter(lease -> ProcessHandle.of(lease.pid()).isEmpty())
        .toList();
  }

  /** Stores a lease in place of the earlier one of the same JVM. */
  public void write(NodeLease lease) throws IOException {
    StringBuilder text =
        new StringBuilder(lease.node() + " " + lease.pid() + " " + lease.untilNanos());
    for (NodeLease.Continuing each : lease.continuing()) {
      text.append(" " + each.task() + " " + each.attempt() + " " + each.component());
      text.append(" " + each.generation() + " " + each.untilNanos());
    }
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder);
    }
    try (RandomAccessFile file = new RandomAccessFile(file(lease).toFile(), "rw")) {
      file.write((checksum(text.toString()) + " " + text + "\n").getBytes(US_ASCII));
    }
  }

  /**
   * Stores the lease of a JVM for the supervisors of its programs, in {@link Uptime}.
   *
   * @param left the time until the lease ends
   * @param silence the time since the node's last contact with the fleet
   */
  public void writeForSupervisors(long pid, Duration left, Duration silence) throws IOException {
    long now = Uptime.now();
    String times = (now + Uptime.ticks(left)) + " " + (now - Uptime.ticks(silence));
    try (RandomAccessFile file = new RandomAccessFile(ofSupervisors(pid).toFile(), "rw")) {
      file.write((times + " " + times + "\n").getBytes(US_ASCII));
    }
  }

  /** Whether supervisors can read a lease of this JVM. */
  public boolean servesSupervisors(long pid) {
    return ofSupervisors(pid).toFile().length() > 0;
  }

  /** The file with that lease. */
  public Path ofSupervisors(long pid) {
    return folder.resolve(pid + ".uptime");
  }

  /** The leases that can be read now. */
  public List<NodeLease> read() {
    List<NodeLease> leases = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
      files.forEach(file -> read(file).ifPresent(leases::add));
    } catch (IOException | DirectoryIteratorException noFolder) {
      return leases;
    }
    return leases;
  }

  private static Optional<NodeLease> read(Path file) {
    try {
      // After the first line comes the rest of a longer, earlier lease.
      String[] line = Files.readString(file, US_ASCII).split("\n", 2)[0].split(" ", 2);
      return line.length == 2 && line[0].equals(checksum(line[1]))
          ? Optional.of(parse(line[1].split(" ", -1)))
          : Optional.empty();
    } catch (IOException deletedOrDamaged) {
      return Optional.empty();
    }
  }

  private static NodeLease parse(String[] words) {
    List<NodeLease.Continuing> continuing = new ArrayList<>();
    for (int at = 3; at < words.length; at += 5) {
      continuing.add(
          new NodeLease.Continuing(
              new TaskId(words[at]),
              Long.parseLong(words[at + 1]),
              new ComponentId(words[at + 2]),
              Long.parseLong(words[at + 3]),
              Long.parseLong(words[at + 4])));
    }
    return new NodeLease(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), continuing);
  }

  /** The marks of all processes that may still continue. */
  public List<String> keptMarks(long nowNanos) {
    return read().stream().flatMap(lease -> lease.keptMarks(nowNanos).stream()).toList();
  }

  /** Removes the lease of a JVM of which nothing is left. */
  public void delete(NodeLease lease) throws IOException {
    Files.deleteIfExists(ofSupervisors(lease.pid()));
    Files.deleteIfExists(file(lease));
  }

  private Path file(NodeLease lease) {
    return folder.resolve(lease.pid() + SUFFIX);
  }

  private static String checksum(String text) {
    CRC32 crc = new CRC32();
    crc.update(text.getBytes(US_ASCII));
    return Long.toHexString(crc.getValue());
  }
}
