package io.mycelium.consensus.bft;

import io.mycelium.api.NodeId;
import io.mycelium.support.AtomicFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member's secret key and durable state, in one file. A node that loses the file has lost the key
 * with it, so it can't vote again in rounds that it has forgotten.
 */
final class ReplicaFile implements AutoCloseable {
  private static final int FORMAT = 1;
  private static final String NAME = "replica";

  /** The folder of the files whose keys must not vote any more. */
  private static final String FORMER = "former";

  /** The state of the last epoch in which the member has taken part. */
  private record Saved(long epoch, Bytes epochId, DurableState state) implements Encodable {
    static Saved read(Decoder in) {
      return new Saved(in.number(), in.digest(), DurableState.read(in));
    }

    @Override
    public void write(Encoder out) {
      out.number(epoch).fixed(epochId).add(state);
    }
  }

  private record Content(Bytes secret, @Nullable Saved saved) {}

  private final Path file;
  private final FileChannel lock;
  private final Bytes secret;

  private ReplicaFile(Path file, FileChannel lock, Bytes secret) {
    this.file = file;
    this.lock = lock;
    this.secret = secret;
  }

  /** Locks the directory against a second version of the component, and makes a key if needed. */
  static ReplicaFile open(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    FileChannel lock = lockFile(directory);
    try {
      acquire(lock, directory);
      if (!Files.exists(file)) {
        byte[] secret = new byte[SignatureScheme.KEY_LENGTH];
        new SecureRandom().nextBytes(secret);
        write(file, new Content(new Bytes(secret), null));
      }
      return new ReplicaFile(file, lock, read(file).secret());
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Takes in a backup's files. Their keys may have voted since, so they only consent to a {@link
   * Restart}. So does the node's own key, which lets the node count towards that quorum.
   */
  static void restore(Path backup, Path directory) throws IOException {
    try (FileChannel lock = lockFile(directory)) {
      acquire(lock, directory);
      Path former = Files.createDirectories(directory.resolve(FORMER));
      List<Path> files = new ArrayList<>(List.of(directory.resolve(NAME), backup.resolve(NAME)));
      files.addAll(list(backup.resolve(FORMER)));
      for (Path file : files) {
        if (Files.exists(file)) {
          Files.move(file, former.resolve(UUID.randomUUID().toString()));
        }
      }
    }
  }

  /** This node's consent to a restart, if a former key of it is a member of the epoch. */
  Optional<Restart> consent(Epoch epoch, NodeId node) throws IOException {
    List<Restart> found = new ArrayList<>();
    for (Path former : list(file.resolveSibling(FORMER))) {
      try {
        Content content = read(former);
        int member =
            epoch.members().indexOf(new Member(node, epoch.scheme().publicKey(content.secret())));
        if (member >= 0) {
          Checkpoint last = stateOf(former, content, epoch).committed();
          found.add(
              Restart.of(epoch, member, content.secret(), epoch.scheme().publicKey(secret), last));
        }
      } catch (IOException _) {
        // A file that is damaged, or newer than the restored fleet, can't continue this epoch.
      }
    }
    return found.stream().max(Comparator.comparingLong(Restart::height));
  }

  static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private static FileChannel lockFile(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return FileChannel.open(
        directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private static void acquire(FileChannel lock, Path directory) throws IOException {
    String inUse = "another version of the component still uses " + directory;
    try {
      if (lock.tryLock() == null) {
        throw new IOException(inUse);
      }
    } catch (OverlappingFileLockException e) {
      throw new IOException(inUse, e);
    }
  }

  Bytes secret() {
    return secret;
  }

  /** The state with which the member starts or resumes an epoch. */
  DurableState load(Epoch epoch) throws IOException {
    return stateOf(file, read(file), epoch);
  }

  private static DurableState stateOf(Path file, Content content, Epoch epoch) throws IOException {
    Saved saved = content.saved();
    if (saved == null || saved.epoch() < epoch.number()) {
      return DurableState.genesis(epoch);
    }
    if (!saved.epochId().equals(epoch.id())) {
      throw new IOException(
          ("%s is from an epoch %d that the fleet's store does not know, as after a restore; start"
                  + " a new group with the setting bft.group")
              .formatted(file, saved.epoch()));
    }
    return saved.state();
  }

  /** Returns when the state is on disk. */
  void save(Epoch epoch, DurableState state) throws IOException {
    write(file, new Content(secret, new Saved(epoch.number(), epoch.id(), state)));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  private static Content read(Path file) throws IOException {
    byte[] all = Files.readAllBytes(file);
    int length = Math.max(0, all.length - Bytes.DIGEST_LENGTH);
    Bytes body = new Bytes(Arrays.copyOf(all, length));
    if (!body.digest().equals(new Bytes(Arrays.copyOfRange(all, length, all.length)))) {
      throw new IOException(
          "%s is damaged; delete it, and the node joins the group again with a new key"
              .formatted(file));
    }
    try {
      return Decoder.decode(
          body.array(),
          in ->
              new Content(
                  in.format(FORMAT).fixed(SignatureScheme.KEY_LENGTH), in.optional(Saved::read)));
    } catch (InvalidDataException e) {
      throw new IOException("this version can't read %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  private static void write(Path file, Content content) throws IOException {
    Bytes body =
        new Encoder().small(FORMAT).fixed(content.secret()).optional(content.saved()).toBytes();
    byte[] all = new Encoder().fixed(body).fixed(body.digest()).toBytes().array();
    AtomicFile.replaceDurably(file, file.resolveSibling("replica.next"), all);
  }
}
