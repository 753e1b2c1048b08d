package io.mycelium.runtime.mask;

import io.mycelium.distribution.AtomicFile;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** The mask in the folder of a program's attempt. It stays for as long as the output beside it. */
public record MaskFile(Path attemptFolder) {
  private Path path() {
    return attemptFolder.resolve("mask");
  }

  /** Stores the mask of the attempt's secrets, before its program starts. */
  public void write(Collection<byte[]> secrets) throws IOException {
    if (!secrets.isEmpty()) {
      AtomicFile.replace(path(), draft -> Files.write(draft, SecretMask.of(secrets).encode()));
    }
  }

  /** The attempt's mask. */
  public SecretMask read() throws IOException {
    complete();
    return path().toFile().exists() ? SecretMask.decode(bytesOf(path().toFile())) : SecretMask.NONE;
  }

  /** Writes the mask of an older release's attempt, which has none, while its secrets exist. */
  public void complete() throws IOException {
    if (path().toFile().exists()) {
      return;
    }
    File[] files =
        attemptFolder.resolve("secrets").toFile().listFiles((_, name) -> !name.startsWith("."));
    List<byte[]> secrets = new ArrayList<>();
    for (File file : Objects.requireNonNullElse(files, new File[0])) {
      secrets.add(bytesOf(file));
    }
    write(secrets);
  }

  /** Uses no channel, which a cancellation's interrupt would close. */
  private static byte[] bytesOf(File file) throws IOException {
    try (InputStream content = new FileInputStream(file)) {
      return content.readAllBytes();
    }
  }
}
