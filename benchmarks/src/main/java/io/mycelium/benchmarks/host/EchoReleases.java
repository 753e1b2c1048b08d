package io.mycelium.benchmarks.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.source.ReleaseFolder;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.runtime.loader.ClassPathIndex;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A release folder with its own key, into which versions of the component are published. */
final class EchoReleases {
  private final SigningKey key = SigningKey.generate(new SecureRandom());
  private final Path jar;
  private final Path work;

  EchoReleases(Path jar, Path work) throws IOException {
    this.jar = jar;
    this.work = Files.createDirectories(work);
  }

  String rootKeyId() {
    return key.id().hex();
  }

  Path folder() {
    return work.resolve("releases");
  }

  /** Publishes a version with so many random bytes beside its jar, and returns its bundle. */
  Path publish(String version, int fillerBytes) throws IOException {
    byte[] filler = new byte[fillerBytes];
    new SplittableRandom(version.hashCode()).nextBytes(filler);
    Map<String, Path> files =
        Map.of(
            "echo.jar",
            jar,
            ClassPathIndex.NAME,
            ClassPathIndex.write(work, List.of(URI.create("echo.jar"))),
            "filler.bin",
            Files.write(work.resolve("filler.bin"), filler));
    Declaration declaration =
        new Declaration(
            new ComponentId(Application.COMPONENT),
            Version.parse(version),
            Application.MAIN_CLASS,
            "echo",
            VersionRange.ANY,
            Declaration.ANY_PLATFORM,
            List.of(),
            List.of(new Service(Echo.class.getName(), VersionRange.parse("1.0.0"))),
            List.of(),
            Duration.ofHours(1),
            0,
            Map.of());
    Path bundle = work.resolve("next.bundle");
    var _ = BundleWriter.write(declaration, files, key, bundle);
    var _ = new ReleaseFolder(folder()).publish(bundle, key);
    return folder().resolve(Application.COMPONENT + "-" + version + ".bundle");
  }
}
