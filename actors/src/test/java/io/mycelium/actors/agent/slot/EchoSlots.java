package io.mycelium.actors.agent.slot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.leak.LeakPaths;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SecretVersions;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.process.host.ProcessTier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A component that is compiled, bundled, signed and fetched for real, and slots to load it. */
abstract class EchoSlots {
  private static final String ECHO =
      """
      package demo;
      public class Echo implements io.mycelium.api.Component {
        public interface Told { void tell(); }
        private io.mycelium.api.ComponentContext context;
        @Override public void start(io.mycelium.api.ComponentContext given) { context = given; }
        @Override public byte[] run(io.mycelium.api.TaskContext task) throws Exception {
          if (task.operation().equals("fail")) throw new IllegalStateException("no echo");
          if (task.operation().equals("tell")) {
            String secret = new String(context.secrets().read("token").get());
            context.log().warn("own " + secret);
            context.audit().append("told", 1, ("event " + secret).getBytes());
            task.log("task " + secret);
            task.log(".".repeat(4090) + secret);
            task.progress(0, "at " + secret);
            task.status(java.util.Map.of("key", secret));
            throw new io.mycelium.api.TaskFailedException("made-up-token", "bad " + secret);
          }
          if (task.operation().equals("offer")) {
            String secret = new String(context.secrets().read("token").get());
            context.services().offer(Told.class, () -> { throw new Error("bad " + secret); });
          }
          if (task.operation().equals("return")) return context.secrets().read("token").get();
          if (task.operation().equals("wait")) Thread.currentThread().join();
          return task.input();
        }
      }
      """;

  @TempDir Path folder;
  final List<String> logged = new CopyOnWriteArrayList<>();

  final ComponentRuntime runtime =
      ComponentRuntime.create(
          RuntimeLimits.DEFAULTS.withCollectionInterval(Duration.ofSeconds(1)), LeakPaths.NONE);

  @SuppressWarnings("NullAway.Init")
  ComponentDiskCache cache;

  @SuppressWarnings("NullAway.Init")
  VerifiedManifest manifest;

  @BeforeEach
  void fetch() throws IOException {
    manifest =
        publish(
            Declaration.of(
                new ComponentId("echo"), Version.parse("1.0.0"), "demo.Echo", "demo.echo"),
            Map.of("echo.jar", jar()));
    fetch(manifest);
  }

  void fetch(VerifiedManifest release) throws IOException {
    cache = new ComponentDiskCache(folder.resolve("cache"), CacheLimits.defaults());
    new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SecureRandom(), System::nanoTime)
        .download(
            release,
            List.of(),
            List.of(new DirectorySource(folder.resolve("source"))),
            (verified, total) -> {});
  }

  @AfterEach
  void close() {
    cache.close();
    runtime.close();
  }

  Tiers tiers(Isolation minimum, ExecutorService calls) {
    Tier processes =
        new ProcessTier(
            new ProcessTier.Settings(
                folder.resolve("process"),
                folder.toString(),
                ProcessLimits.DEFAULTS,
                RuntimeLimits.DEFAULTS,
                runtime.services(),
                calls,
                Confinement.none("a test"),
                System::nanoTime,
                () -> "only"));
    return new Tiers(
        new IsolationPolicy(minimum, Map.of()),
        Map.of(Isolation.LAYER, runtime, Isolation.PROCESS, processes));
  }

  static String run(Slots.Loaded slot, String operation) throws Exception {
    return new Ending(slot, operation, "hello").end.get(30, TimeUnit.SECONDS);
  }

  Wanted wanted(String component) {
    return new Wanted(
        new ComponentId(component), Version.parse("1.0.0"), manifest.manifest().root(), 1);
  }

  Slots slots() {
    return slots(root -> Optional.of(manifest));
  }

  Slots slots(Function<Wanted, Optional<VerifiedManifest>> releases) {
    return slots(Tiers.layerOnly(runtime), releases);
  }

  Slots slots(Tiers tiers, Function<Wanted, Optional<VerifiedManifest>> releases) {
    return new RuntimeSlots(
        new NodeId("a".repeat(NodeId.LENGTH)),
        tiers,
        cache,
        releases,
        this::facilities,
        new RuntimeSlots.Folders(
            folder.resolve("unpacked"),
            folder.resolve("scratch"),
            folder.resolve("data"),
            folder.resolve("groups"),
            1 << 20,
            1 << 20));
  }

  private NodeFacilities facilities(Manifest release) {
    SecretPort secrets =
        new SecretVersions()
            .port(release.component(), _ -> Optional.of("made-up-token".getBytes(UTF_8)));
    Audit audit =
        (_, _, event) -> {
          logged.add(new String(event, UTF_8));
          return 1;
        };
    return new NodeFacilities(
        (_, line) -> logged.add(line),
        null,
        null,
        null,
        null,
        null,
        new SlotPorts(Map.of(Facility.SECRETS, secrets, Facility.AUDIT, audit)));
  }

  VerifiedManifest publish(Declaration declaration, Map<String, Path> files) throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    Files.createDirectories(folder.resolve("source"));
    Path bundle = folder.resolve("source/echo-1.0.0.bundle");
    BundleWriter.write(declaration, files, key, bundle);
    try (BundleReader reader = BundleReader.open(bundle)) {
      return ComponentSignatureVerifier.verify(
          reader.envelope(), TrustView.of(NamePattern.ALL, key.publicKeys()));
    }
  }

  Path jar() throws IOException {
    Path sources = Files.createDirectories(folder.resolve("src/demo"));
    Files.writeString(sources.resolve("Echo.java"), ECHO);
    Files.writeString(
        folder.resolve("src/module-info.java"),
        "module demo.echo { requires io.mycelium.api; exports demo; }");
    Path classes = Files.createDirectories(folder.resolve("classes"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    int status =
        compiler.run(
            null,
            null,
            null,
            "--module-path",
            System.getProperty("jdk.module.path"),
            "-d",
            classes.toString(),
            folder.resolve("src/module-info.java").toString(),
            sources.resolve("Echo.java").toString());
    assertThat(status).isZero();
    Path jar = folder.resolve("echo.jar");
    try (OutputStream out = Files.newOutputStream(jar);
        JarOutputStream entries = new JarOutputStream(out)) {
      for (String name : List.of("module-info.class", "demo/Echo.class", "demo/Echo$Told.class")) {
        entries.putNextEntry(new JarEntry(name));
        Files.copy(classes.resolve(name), entries);
        entries.closeEntry();
      }
    }
    return jar;
  }
}
