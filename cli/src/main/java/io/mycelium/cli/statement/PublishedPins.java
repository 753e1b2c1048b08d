package io.mycelium.cli.statement;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.runtime.pins.PinFinding;
import io.mycelium.runtime.pins.PinLint;
import io.mycelium.runtime.pins.PinReport;
import io.mycelium.runtime.pins.PinRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a bundle whose own jar would prevent its unloading, and warns of calls in any jar that
 * end the JVM. The component's build runs the same lint, but a bundle may have been built
 * otherwise. The process tier is exempt, since its process ends with the component, and WebAssembly
 * can do neither.
 */
public final class PublishedPins {
  private static final String JAR = ".jar";

  /** A longer record is not shown. */
  private static final long MAX_REPORT_BYTES = 1 << 20;

  private PublishedPins() {}

  /** Returns the warning about calls that end the JVM, if there are any. */
  public static Optional<String> check(Path file, BundleReader bundle, VerifiedManifest manifest)
      throws IOException {
    // Encrypted content was checked before its encryption.
    if (manifest.manifest().isolation() != Isolation.LAYER
        || ConfidentialFiles.isIn(manifest.manifest())) {
      return Optional.empty();
    }
    Path folder = Files.createTempDirectory("mycelium-publish");
    try {
      List<Path> files =
          bundle.extract(
              manifest,
              entry -> entry.path().endsWith(JAR) || entry.path().equals(PinReport.PATH),
              folder);
      Path report = folder.resolve(PinReport.PATH);
      return check(
          file,
          manifest.manifest().mainClass(),
          files,
          Files.exists(report) ? Files.readAllBytes(report) : null);
    } finally {
      FileTree.delete(folder);
    }
  }

  /** Checks a bundle's content before it is encrypted. */
  public static Optional<String> check(Path file, PreparedBundle prepared) throws IOException {
    if (prepared.declaration().isolation() != Isolation.LAYER) {
      return Optional.empty();
    }
    Path report = prepared.files().get(PinReport.PATH);
    return check(
        file,
        prepared.declaration().mainClass(),
        List.copyOf(prepared.files().values()),
        report == null ? null : Files.readAllBytes(report));
  }

  private static Optional<String> check(
      Path file, String mainClass, List<Path> files, byte @Nullable [] report) throws IOException {
    try {
      List<Path> jars = files.stream().filter(each -> each.toString().endsWith(JAR)).toList();
      List<PinFinding> findings = PinLint.lint(jars).findings();
      Set<String> ownJars = jarsWith(mainClass, jars);
      // Without the main class, nothing says which jars are libraries.
      List<PinFinding> own =
          findings.stream()
              .filter(each -> ownJars.isEmpty() || ownJars.contains(each.jar()))
              .toList();
      List<PinFinding> left = report == null ? own : PinReport.notAccepted(report, own);
      if (!left.isEmpty()) {
        throw new RefusedException(refusal(file, left));
      }
      List<PinFinding> exits =
          findings.stream().filter(each -> each.rule() == PinRule.EXIT).toList();
      return exits.isEmpty() ? Optional.empty() : Optional.of(PinFinding.exitWarning(exits));
    } catch (ZipException | IllegalArgumentException e) {
      throw new RefusedException(
          "%s can't be checked for calls that prevent unloading: %s"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static Set<String> jarsWith(String className, List<Path> jars) throws IOException {
    Set<String> names = new HashSet<>();
    for (Path jar : jars) {
      try (JarFile content =
          new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
        if (content.getJarEntry(className.replace('.', '/') + ".class") != null) {
          names.add(jar.getFileName().toString());
        }
      }
    }
    return names;
  }

  /** The record of the lint that the bundle carries, or a text that says why it is not shown. */
  public static Optional<JsonNode> report(BundleReader bundle, VerifiedManifest manifest)
      throws IOException {
    return json(bundle, manifest, PinReport.PATH);
  }

  /** A file of JSON that the bundle carries, or a text that says why it is not shown. */
  public static Optional<JsonNode> json(BundleReader bundle, VerifiedManifest manifest, String path)
      throws IOException {
    if (ConfidentialFiles.isIn(manifest.manifest())) {
      return Optional.of(TextNode.valueOf("encrypted with the content"));
    }
    Path folder = Files.createTempDirectory("mycelium-inspect");
    try {
      List<Path> files =
          bundle.extract(
              manifest,
              entry -> entry.path().equals(path) && entry.lengthBytes() <= MAX_REPORT_BYTES,
              folder);
      return files.isEmpty()
          ? Optional.empty()
          : Optional.of(Json.MAPPER.readTree(Files.readAllBytes(files.getFirst())));
    } catch (IOException | VerificationException unreadable) {
      return Optional.of(TextNode.valueOf("can't be read: " + unreadable.getMessage()));
    } finally {
      FileTree.delete(folder);
    }
  }

  private static String refusal(Path file, List<PinFinding> findings) {
    return PinFinding.listed(
        ("%s has %d calls that prevent unloading or affect the whole JVM; fix or accept each"
                + " in the component's build, or declare the isolation 'process':")
            .formatted(file, findings.size()),
        findings);
  }
}
