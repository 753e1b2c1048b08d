package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.api.TaskContext;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.mask.MaskFile;
import io.mycelium.runtime.mask.SecretMask;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The file in an attempt's folder that receives a program's standard output. The program can't
 * reach it, and it outlasts a crash of the node.
 */
public record StdoutFile(Path attemptFolder) {
  /** The name of the output file that holds a standard output. */
  public static final String NAME = "stdout";

  /** The name of that file if the program has an output file {@link #NAME} of its own. */
  public static final String OTHER_NAME = "stdout.mycelium";

  /** Which of a task's output files, by name with their sizes, stands for its empty result. */
  public static Optional<String> among(Map<String, Long> outputs) {
    return outputs.containsKey(OTHER_NAME)
        ? Optional.of(OTHER_NAME)
        : Optional.of(NAME).filter(name -> isLarge(outputs.getOrDefault(name, 0L)));
  }

  private static boolean isLarge(long bytes) {
    return bytes > TaskContext.MAX_RESULT_BYTES;
  }

  /** The file's path; the file exists only once the program has started. */
  public Path path() {
    return attemptFolder.resolve(NAME);
  }

  /** The file's size; 0 if there is no such file. */
  public long sizeBytes() {
    return Files.isRegularFile(path(), NOFOLLOW_LINKS) ? path().toFile().length() : 0;
  }

  /** Whether the output is too large for a result. */
  public boolean isLarge() {
    return isLarge(sizeBytes());
  }

  /**
   * Masks the secrets in an output that is no result, and so is shown with the log, once. If that
   * fails, the output is deleted.
   */
  public void mask() throws IOException {
    try {
      SecretMask mask = new MaskFile(attemptFolder).read();
      Path done = attemptFolder.resolve(NAME + ".masked");
      if (!mask.isEmpty() && !Files.exists(done)) {
        if (copy(mask, OutputStream.nullOutputStream())) {
          rewrite(mask);
        }
        mark(done);
      }
    } catch (IOException e) {
      Files.deleteIfExists(path());
      throw new IOException("its secrets could not be masked: " + e.getMessage(), e);
    }
  }

  /** Writes in place, which needs no free disk space, since masking only shortens. */
  private void rewrite(SecretMask mask) throws IOException {
    // A link to this file may be a stored output already.
    if ((Integer) Files.getAttribute(path(), "unix:nlink") > 1) {
      AtomicFile.replace(
          path(),
          draft -> {
            try (InputStream from = new FileInputStream(path().toFile())) {
              Files.copy(from, draft);
            }
          });
    }
    try (RandomAccessFile file = new RandomAccessFile(path().toFile(), "rw")) {
      var _ = copy(mask, new FileOutputStream(file.getFD()));
      file.setLength(file.getFilePointer());
    }
  }

  private static void mark(Path done) {
    try {
      Files.createFile(done);
    } catch (IOException _) {
      // The output is only searched again.
    }
  }

  /** Uses no channel, which a cancellation's interrupt would close. */
  private boolean copy(SecretMask mask, OutputStream to) throws IOException {
    try (InputStream from = new FileInputStream(path().toFile())) {
      return mask.copy(from, to);
    }
  }

  /** Whether the output has one of the credentials that the mask knows. */
  boolean hasSecrets(SecretMask mask) throws IOException {
    return !mask.isEmpty()
        && sizeBytes() > 0
        && copy(mask.ofCredentials(), OutputStream.nullOutputStream());
  }

  /** The result of a program that has succeeded; a large one is added to the outputs instead. */
  byte[] result() throws AttemptException, IOException {
    Path outputs = new AttemptFolders(attemptFolder).outputs();
    long bytes = sizeBytes();
    // INVARIANT: beside an empty result, among() finds no file of the program's own.
    boolean isAmbiguous =
        bytes == 0
            && (isLarge(outputs.resolve(NAME).toFile().length())
                || Files.exists(outputs.resolve(OTHER_NAME), NOFOLLOW_LINKS));
    if (!isLarge(bytes) && !isAmbiguous) {
      return Files.readAllBytes(path());
    }
    if (addToOutputs().isEmpty()) {
      throw new AttemptException(
          "invalid-result",
          "the name '%s' is reserved for the standard output: rename that output file"
              .formatted(OTHER_NAME));
    }
    return new byte[0];
  }

  /**
   * Adds the file to the outputs, and returns the name; empty if the program uses the reserved one.
   */
  public Optional<String> addToOutputs() throws IOException {
    Path outputs = new AttemptFolders(attemptFolder).outputs();
    for (String name : List.of(NAME, OTHER_NAME)) {
      // An earlier JVM may have added it.
      if (Files.isRegularFile(outputs.resolve(name), NOFOLLOW_LINKS)
          && Files.isSameFile(outputs.resolve(name), path())) {
        return Optional.of(name);
      }
    }
    if (Files.exists(outputs.resolve(OTHER_NAME), NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    String name = Files.exists(outputs.resolve(NAME), NOFOLLOW_LINKS) ? OTHER_NAME : NAME;
    try {
      Files.createLink(outputs.resolve(name), path());
    } catch (FileSystemException withoutLinks) {
      Files.copy(path(), outputs.resolve(name));
    }
    return Optional.of(name);
  }
}
