package io.mycelium.benchmarks;

import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A signed bundle of the component that does nothing, with a jar of random bytes beside it.
 *
 * @param folder where the bundle, the jar and the key of the publisher are
 * @param file the bundle
 */
public record LargeBundle(Path folder, Path file) {
  private static final int MEGABYTE = 1_000_000;
  private static final int EDIT_BYTES = 4_000;
  private static final int MAX_SHIFT_BYTES = 400;
  private static final String SOURCE = "source";
  private static final String BALLAST = "ballast.jar";
  private static final String KEY = "publisher.pub";

  /** Writes one of so many millions of bytes into a folder. */
  public static LargeBundle create(Path home, Path folder, int megabytes) throws IOException {
    return create(home, folder, megabytes, (entry, bytes) -> bytes);
  }

  /** Writes another version, in which one per cent of the bytes differ, spread evenly. */
  public static LargeBundle createEdited(Path home, Path folder, int megabytes) throws IOException {
    return create(home, folder, megabytes, LargeBundle::edited);
  }

  /** A change to the bytes of an entry. */
  private interface Edit {
    byte[] of(int entry, byte[] bytes);
  }

  private static LargeBundle create(Path home, Path folder, int megabytes, Edit edit)
      throws IOException {
    PreparedBundle empty = EmptyBundle.in(home).prepared();
    Path ballast = ballast(Files.createDirectories(folder).resolve(BALLAST), megabytes, edit);
    Map<String, Path> files = new LinkedHashMap<>(empty.files());
    files.put("lib/ballast.jar", ballast);
    SigningKey signing = SigningKey.generate(new SecureRandom());
    KeyFiles.writePublic(folder.resolve(KEY), signing.publicKeys());
    Path bundle =
        Files.createDirectories(folder.resolve(SOURCE))
            .resolve(
                "%s-%s.bundle"
                    .formatted(empty.declaration().component(), empty.declaration().version()));
    BundleWriter.write(empty.declaration(), files, signing, bundle);
    return new LargeBundle(folder, bundle);
  }

  /** The folder as a trusted source. */
  public Path source() {
    return file.resolveSibling("");
  }

  /** The bundle that was written into a folder. */
  public static LargeBundle open(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(SOURCE))) {
      return new LargeBundle(
          folder,
          files.filter(file -> file.toString().endsWith(".bundle")).findFirst().orElseThrow());
    }
  }

  /** The jar, which is nearly all of the content. */
  public Path ballast() {
    return folder.resolve(BALLAST);
  }

  /** The bundle's manifest, checked against the key of its publisher. */
  public VerifiedManifest verified() throws IOException {
    try (BundleReader reader = BundleReader.open(file)) {
      return ComponentSignatureVerifier.verify(
          reader.envelope(),
          TrustView.of(NamePattern.ALL, KeyFiles.readPublic(folder.resolve(KEY))));
    }
  }

  /** One in a hundred parts is replaced by as many other bytes, or some more or fewer. */
  private static byte[] edited(int entry, byte[] bytes) {
    SplittableRandom random = new SplittableRandom(entry);
    ByteArrayOutputStream edited = new ByteArrayOutputStream(bytes.length);
    for (int at = 0; at < bytes.length; at += EDIT_BYTES) {
      if (random.nextInt(100) == 0) {
        byte[] other = new byte[EDIT_BYTES + random.nextInt(-MAX_SHIFT_BYTES, MAX_SHIFT_BYTES + 1)];
        random.nextBytes(other);
        edited.writeBytes(other);
      } else {
        edited.write(bytes, at, EDIT_BYTES);
      }
    }
    return edited.toByteArray();
  }

  /** A jar of incompressible bytes without repetitions. */
  private static Path ballast(Path jar, int megabytes, Edit edit) throws IOException {
    byte[] whole = new byte[MEGABYTE];
    SplittableRandom random = new SplittableRandom(1);
    try (OutputStream file = Files.newOutputStream(jar);
        ZipOutputStream out = new ZipOutputStream(file)) {
      for (int i = 0; i < megabytes; i++) {
        random.nextBytes(whole);
        byte[] bytes = edit.of(i, whole);
        CRC32 sum = new CRC32();
        sum.update(bytes);
        ZipEntry entry = new ZipEntry("ballast/" + i + ".bin");
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(bytes.length);
        entry.setCrc(sum.getValue());
        out.putNextEntry(entry);
        out.write(bytes);
        out.closeEntry();
      }
    }
    return jar;
  }
}
