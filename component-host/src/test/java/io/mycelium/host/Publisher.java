package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.source.ReleaseFolder;
import io.mycelium.distribution.source.ReleaseTarget;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.host.sample.Greeter;
import io.mycelium.host.sample.Memory;
import io.mycelium.host.sample.Sample;
import io.mycelium.host.sample.Speller;
import io.mycelium.runtime.loader.ClassPathIndex;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.attribute.ModuleAttribute;
import java.lang.constant.ModuleDesc;
import java.lang.constant.PackageDesc;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * Publishes real bundles of {@link Sample} into a folder. Beside the traits that the component
 * reads, it knows {@code automatic}, {@code classpath}, {@code brief}, {@code large}, {@code
 * heavy}, {@code native} and {@code foreign}.
 */
final class Publisher {
  static final SigningKey KEY = SigningKey.generate(new SecureRandom());
  static final long HEAVY_BYTES = 10 << 20;
  static final int LARGE_BYTES = 300_000;
  static final String FOREIGN =
      Platform.HERE.equals("linux-aarch64") ? "linux-x86_64" : "linux-aarch64";

  final Path folder;
  private final Path work;
  private final SigningKey key;
  private ReleaseTarget target;

  Publisher(Path home) {
    this(home, KEY);
  }

  Publisher(Path home, SigningKey key) {
    this.folder = home.resolve("releases");
    this.work = home.resolve("build");
    this.key = key;
    this.target = new ReleaseFolder(folder);
  }

  /** Publishes to a registry from now on. */
  void moveTo(URI registry) {
    target = ReleaseTarget.of(registry.toString(), work, Optional.empty(), List.of());
  }

  void publish(String component, String version, String... traits) throws IOException {
    List<String> all = List.of(traits);
    Path build = Files.createDirectories(work.resolve(component + "-" + version));
    Map<String, Path> files =
        new HashMap<>(
            Map.of(
                "sample.jar", jar(build, component + " " + version + " " + String.join(" ", all))));
    if (all.contains("classpath")) {
      files.put(
          ClassPathIndex.NAME, ClassPathIndex.write(build, List.of(URI.create("sample.jar"))));
    }
    if (all.contains("large")) {
      byte[] filler = new byte[LARGE_BYTES];
      new SplittableRandom((component + version).hashCode()).nextBytes(filler);
      files.put("filler.bin", Files.write(build.resolve("filler.bin"), filler));
    }
    publish(
        new Declaration(
            new ComponentId(component),
            Version.parse(version),
            Sample.class.getName(),
            "sample",
            VersionRange.ANY,
            all.contains("foreign") ? FOREIGN : Declaration.ANY_PLATFORM,
            List.of(),
            List.of(service(all.contains("speller") ? Speller.class : Greeter.class)),
            all.contains("spells") ? List.of(service(Speller.class)) : List.of(),
            all.contains("brief") ? Duration.ZERO : Duration.ofHours(1),
            all.contains("heavy") ? HEAVY_BYTES : 0,
            Map.of("echo", "")),
        files);
  }

  void publish(Declaration declaration, Map<String, Path> files) throws IOException {
    Path bundle = Files.createDirectories(work).resolve("next.bundle");
    var _ = BundleWriter.write(declaration, files, key, bundle);
    var _ = target.publish(bundle, key);
  }

  void yank(String component, String version) {
    var _ =
        target.append(
            new ReleaseStatement.Yank(new ComponentId(component), Version.parse(version), "a bug"),
            key);
  }

  void revoke(String component, String version) {
    var _ =
        target.append(
            new ReleaseStatement.Revoke(
                new ComponentId(component), Version.parse(version), "a back door"),
            key);
  }

  Path log() {
    return folder.resolve(StatementFile.NAME);
  }

  Path bundle(String component, String version) {
    return folder.resolve(component + "-" + version + ".bundle");
  }

  private static Service service(Class<?> contract) {
    return new Service(contract.getName(), VersionRange.parse("1.0.0"));
  }

  private static Path jar(Path build, String traits) throws IOException {
    Path jar = build.resolve("sample.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (Class<?> type :
          List.of(Sample.class, Greeter.class, Greeter.Greeting.class, Speller.class)) {
        add(out, type, "");
      }
      if (traits.contains("remembers")) {
        add(out, Memory.class, "");
      }
      if (traits.contains("native")) {
        out.putNextEntry(new JarEntry("linux-amd64/libsample.so"));
      }
      out.putNextEntry(new JarEntry("traits.txt"));
      out.write(traits.getBytes(StandardCharsets.UTF_8));
      if (!traits.contains("automatic") && !traits.contains("classpath")) {
        out.putNextEntry(new JarEntry("module-info.class"));
        out.write(moduleInfo());
      }
    }
    return jar;
  }

  /** Adds a class file below a folder of a jar. */
  static void add(JarOutputStream out, Class<?> type, String folder) throws IOException {
    String file = type.getName().replace('.', '/') + ".class";
    out.putNextEntry(new JarEntry(folder + file));
    try (InputStream in = Objects.requireNonNull(type.getResourceAsStream("/" + file))) {
      in.transferTo(out);
    }
  }

  private static byte[] moduleInfo() {
    return ClassFile.of()
        .buildModule(
            ModuleAttribute.of(
                ModuleDesc.of("sample"),
                module ->
                    module
                        .requires(ModuleDesc.of("java.base"), ClassFile.ACC_MANDATED, null)
                        .requires(ModuleDesc.of("io.mycelium.api"), 0, null)
                        .exports(PackageDesc.of(Sample.class.getPackageName()), 0)));
  }
}
