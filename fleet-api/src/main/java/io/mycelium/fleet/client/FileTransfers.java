package io.mycelium.fleet.client;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.FilesApi;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Uploads and downloads files by their SHA-256, in constant memory. A transfer continues where a
 * broken one has stopped, within the call or in a later one. Failures are {@link
 * RefusedException}s.
 */
public final class FileTransfers {
  /** The largest file, 1 TiB. */
  public static final long MAX_BYTES = 1L << 40;

  /** A larger file is hashed only after the fleet has said that it fits. */
  private static final long UNCHECKED_BYTES = 10L << 30;

  /** How often a transfer is tried in a row without getting further. */
  private static final int MAX_TRIES = 4;

  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  private final ApiClient fleet;
  private final @Nullable String task;

  /** A file in the fleet: its SHA-256 in hexadecimal digits, and its length. */
  public record Stored(String digest, long sizeBytes) {
    /** The file as an input of a task. */
    public NamedFile named(String name) {
      return new NamedFile(name, sizeBytes, digest);
    }
  }

  /** The current step of a transfer. */
  public enum Step {
    /** Reading a local file to compute its digest. */
    HASHING,
    /** Sending the bytes that the fleet lacks. */
    UPLOADING,
    /** Waiting for the copy on a second node. */
    COPYING,
    /** Receiving bytes. */
    DOWNLOADING
  }

  /** Receives the progress of a transfer; must return quickly. */
  @FunctionalInterface
  public interface Listener {
    /** Ignores all progress. */
    Listener NONE = (_, _, _) -> {};

    /** So many bytes of the file have passed this step. */
    void progress(Step step, long doneBytes, long sizeBytes);
  }

  /** Transfers through this client. */
  public FileTransfers(ApiClient fleet) {
    this(fleet, null);
  }

  private FileTransfers(ApiClient fleet, @Nullable String task) {
    this.fleet = fleet;
    this.task = task;
  }

  /** The same for the files of one task, as a token that is limited to components needs it. */
  public FileTransfers of(TaskId owner) {
    return new FileTransfers(fleet, owner.value());
  }

  /** Refuses a local file that can't be uploaded, without reading it. */
  public static void check(Path file) {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      if (!found.isRegularFile()) {
        throw new RefusedException(
            "%s is not a regular file; write its content to one, or pack a folder with tar"
                .formatted(file));
      }
      if (found.size() > MAX_BYTES) {
        throw new RefusedException(
            "%s has %d bytes; the limit is %d (1 TiB), so split or compress it"
                .formatted(file, found.size(), MAX_BYTES));
      }
      Files.newInputStream(file).close();
    } catch (IOException e) {
      throw unusable(file, "read", e);
    }
  }

  /** The digest and size of a local file; refused if it changes meanwhile. */
  public static Stored identify(Path file, Listener listener) {
    check(file);
    FileStamp stamp = FileStamp.of(file);
    try {
      MessageDigest digest = sha256();
      long size = hash(file, digest, listener);
      stamp.requireUnchanged();
      return new Stored(HexFormat.of().formatHex(digest.digest()), size);
    } catch (IOException e) {
      throw unusable(file, "read", e);
    }
  }

  private static long hash(Path file, MessageDigest digest, Listener listener) throws IOException {
    long size = Files.size(file);
    byte[] buffer = new byte[64 << 10];
    long done = 0;
    try (InputStream in = Files.newInputStream(file)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
        done += read;
        listener.progress(Step.HASHING, done, size);
      }
    }
    return done;
  }

  /**
   * Returns when the file is on two nodes, if the fleet has two. Sends only the missing bytes, and
   * refuses a file that changes meanwhile.
   */
  public Stored upload(Path file, Listener listener) {
    check(file);
    FileStamp stamp = FileStamp.of(file);
    requireRoom(file);
    Stored stored = identify(file, listener);
    AtomicLong reached = new AtomicLong();
    try (FileChannel in = FileChannel.open(file)) {
      repeat(reached, new PartUpload(fleet, in, stamp, stored, reached, listener)::send);
      stamp.requireUnchanged();
      return stored;
    } catch (IOException e) {
      throw unusable(file, "read", e);
    }
  }

  private void requireRoom(Path file) {
    long size = file.toFile().length();
    if (size > UNCHECKED_BYTES) {
      var _ = fleet.send(FilesApi.CHECK_FILE_ROOM.at(size));
    }
  }

  /**
   * Uploads many files, several at a time and the small ones in groups. Refuses them if one changes
   * before all are uploaded.
   *
   * @param listeners gives the listener of the file with an index; called on several threads
   * @return the files in the given order
   */
  public List<Stored> uploadAll(List<Path> files, IntFunction<Listener> listeners) {
    List<FileStamp> stamps = files.stream().map(FileStamp::of).toList();
    List<Stored> stored = new GroupedUpload(fleet, files, listeners).run();
    stamps.forEach(FileStamp::requireUnchanged);
    return stored;
  }

  /** The inputs for a task: these uploaded files, or lists of them if they are too many. */
  public List<NamedFile> pack(List<NamedFile> files) {
    return new StoredLists(this).pack(files);
  }

  /** The inputs or outputs of a task, with the files of each of its lists in that list's place. */
  public List<NamedFile> expand(List<NamedFile> files) {
    return new StoredLists(this).expand(files);
  }

  /** The contents of up to {@value FilesApi#MAX_FETCHED_FILES} small files; some may be missing. */
  public List<byte[]> contents(List<NamedFile> files) {
    String asked =
        files.stream()
            .map(file -> file.digest() + ":" + file.sizeBytes())
            .collect(Collectors.joining(","));
    return fleet
        .send(FilesApi.GET_FILE_GROUP.at().query("files", asked).query("task", task))
        .as(FilesApi.FileContentsFacts.class)
        .contents();
  }

  /** The file with this digest, if the fleet has it. */
  public Optional<Stored> find(String digest) {
    try {
      return Optional.of(describe(digest));
    } catch (RefusedException e) {
      if (ApiError.NOT_FOUND.caused(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Stored describe(String digest) {
    return new Stored(
        digest,
        fleet
            .send(FilesApi.GET_FILE.at(digest).query("task", task))
            .as(FilesApi.FileFacts.class)
            .sizeBytes());
  }

  /**
   * Replaces {@code target} with the file once all of it is verified. Until then the bytes are in a
   * hidden file beside it, which a later call continues.
   */
  public Stored download(String digest, Path target, Listener listener) {
    return fetch(digest, target, listener, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The same, but refused if {@code target} has other content when the download ends. */
  public Stored downloadNew(String digest, Path target, Listener listener) {
    return fetch(digest, target, listener);
  }

  private Stored fetch(String digest, Path target, Listener listener, CopyOption... options) {
    if (!digest.matches("[0-9a-f]{64}")) {
      throw new RefusedException(
          "'%s' is not a digest; give 64 lower-case hexadecimal digits".formatted(digest));
    }
    Path draft = target.resolveSibling("." + digest + ".part");
    try {
      if (Files.isRegularFile(target)
          && Files.size(target) <= MAX_BYTES
          && identify(target, listener).digest().equals(digest)) {
        return new Stored(digest, Files.size(target));
      }
      Stored file = describe(digest);
      boolean resumed = Files.exists(draft);
      if (!receive(file, draft, listener) && !(resumed && receive(file, draft, listener))) {
        throw damaged(digest);
      }
      // Within one folder this is a rename.
      Files.move(draft, target, options);
      return file;
    } catch (IOException e) {
      throw unusable(target, "written", e);
    }
  }

  /** Completes the draft; false, and deletes it, if it then has another digest. */
  private boolean receive(Stored file, Path draft, Listener listener) throws IOException {
    MessageDigest digest = sha256();
    try (OutputStream out =
        Files.newOutputStream(
            draft,
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND,
            LinkOption.NOFOLLOW_LINKS)) {
      receiveRest(
          file, hash(draft, digest, listener), new DigestOutputStream(out, digest), listener);
    }
    boolean right = HexFormat.of().formatHex(digest.digest()).equals(file.digest());
    if (!right) {
      Files.delete(draft);
    }
    return right;
  }

  /**
   * Writes a file to a stream as it arrives, and leaves the stream open. Only a normal return means
   * that the bytes were complete and had the file's digest.
   */
  public void stream(NamedFile file, OutputStream target, Listener listener) throws IOException {
    MessageDigest digest = sha256();
    Stored stored = new Stored(file.digest(), file.sizeBytes());
    receiveRest(stored, 0, new DigestOutputStream(target, digest), listener);
    if (!HexFormat.of().formatHex(digest.digest()).equals(file.digest())) {
      throw damaged(file.digest());
    }
  }

  private static RefusedException damaged(String digest) {
    return new RefusedException(
        "the bytes that arrived do not have the digest %s; try again, or another node"
            .formatted(digest));
  }

  private void receiveRest(Stored file, long from, OutputStream target, Listener listener)
      throws IOException {
    AtomicLong reached = new AtomicLong(from);
    OutputStream counted =
        new FilterOutputStream(target) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            if (reached.get() + length > file.sizeBytes()) {
              throw new IOException(
                  "the node sent more than the file's %d bytes".formatted(file.sizeBytes()));
            }
            target.write(bytes, offset, length);
            listener.progress(Step.DOWNLOADING, reached.addAndGet(length), file.sizeBytes());
          }
        };
    repeat(
        reached,
        () -> {
          if (reached.get() < file.sizeBytes()) {
            fleet.download(
                FilesApi.GET_FILE_CONTENT
                    .at(file.digest())
                    .query("offset", reached.get())
                    .query("task", task)
                    .target(),
                counted);
          }
        });
  }

  private interface Transfer {
    void run() throws IOException;
  }

  /** Runs a transfer again after a fault of a node or the network, as long as it gets further. */
  private static void repeat(AtomicLong reached, Transfer transfer) throws IOException {
    int tries = 0;
    while (true) {
      long before = reached.get();
      try {
        transfer.run();
        return;
      } catch (RefusedException e) {
        tries = reached.get() > before ? 1 : tries + 1;
        boolean passing = e instanceof UndecidedException || ApiError.OVERLOADED.caused(e);
        if (!passing || tries == MAX_TRIES) {
          throw e;
        }
        Polling.pause(RETRY_AFTER.multipliedBy(tries));
      }
    }
  }

  static RefusedException unusable(Path file, String verb, IOException cause) {
    return new RefusedException(
        "%s can't be %s: %s".formatted(file, verb, RefusedException.reason(cause)), cause);
  }

  /** The SHA-256 of some bytes, in hexadecimal digits. */
  static String digest(byte[] content) {
    return HexFormat.of().formatHex(sha256().digest(content));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }
}
