package io.mycelium.runtime.process.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.ComponentJars;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.layer.ComponentRuntime;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What third-party libraries expect of a JVM: logging, JDBC, native code and time to shut down. */
@Tag("slow")
final class LibrariesInEachTierTest {
  private static final String DRIVER =
      """
      package demo; import java.sql.*;
      public final class Db implements Driver {
        static {
          try { DriverManager.registerDriver(new Db()); }
          catch (SQLException e) { throw new IllegalStateException(e); }
        }
        public boolean acceptsURL(String url) { return url.startsWith("jdbc:demo:"); }
        public Connection connect(String url, java.util.Properties p) { return null; }
        public DriverPropertyInfo[] getPropertyInfo(String u, java.util.Properties p) { return null; }
        public int getMajorVersion() { return 7; }
        public int getMinorVersion() { return 0; }
        public boolean jdbcCompliant() { return false; }
        public java.util.logging.Logger getParentLogger() { return null; }
      }
      """;

  @TempDir Path directory;
  private ProcessFixture fixture;
  private ComponentRuntime layers;

  @BeforeEach
  void open() {
    fixture = new ProcessFixture(directory);
    layers =
        ComponentRuntime.create(
            RuntimeLimits.DEFAULTS.withCollectionInterval(Duration.ofMillis(50)));
  }

  @AfterEach
  void close() throws Exception {
    layers.close();
    fixture.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"layer", "process"})
  void loggingFrameworks_writeToTheTaskOrElseToTheComponent(String tier) throws Exception {
    Path jar =
        component(
            "requires java.logging; requires org.slf4j;",
            """
            ComponentContext context;
            org.slf4j.Logger log = org.slf4j.LoggerFactory.getLogger("s");
            public void start(ComponentContext c) { context = c; log.info("starting"); }
            public byte[] run(TaskContext t) throws Exception {
              log.debug("hidden");
              log.warn("{} and {} and {}", 1, 2, 3);
              log.atInfo().addArgument("fluent").log("{}");
              log.error(org.slf4j.MarkerFactory.getMarker("m"), "failed", new Exception("why"));
              System.getLogger("p").log(System.Logger.Level.WARNING, "value {0}", "x");
              var jdk = java.util.logging.Logger.getLogger("j");
              jdk.fine("hidden");
              context.executor().submit(() -> jdk.severe("from the executor")).get();
              Thread.ofPlatform().start(() -> jdk.info("from a pool")).join();
              return t.input();
            }
            """,
            Map.of(),
            slf4j());
    LoadedSlot slot = load(tier, jar, slf4j());

    assertThat(fixture.run(slot, "log")).isEqualTo("in");

    assertThat(fixture.unload(slot)).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(fixture.reports)
        .map(line -> line.replaceAll("(?s)\n  at .*", ""))
        .containsExactly(
            "WARN s: 1 and 2 and 3",
            "INFO s: fluent",
            "ERROR s: failed\njava.lang.Exception: why",
            "WARN p: value x",
            "ERROR j: from the executor");
    assertThat(fixture.log).containsExactly("INFO s: starting", "INFO j: from a pool");
  }

  /** As DuckDB's driver does it. The dynamic linker ignores the zeros after a library. */
  @Test
  void nativeLibrary_largerThanTheHeap_isUnpackedFromItsJarAndLoaded() throws Exception {
    Path jar =
        component(
            "",
            """
            public void start(ComponentContext c) {}
            public byte[] run(TaskContext t) throws Exception {
              Path unpacked = Files.createTempFile("demo", ".so");
              try (var in = Main.class.getResource("large.so").openStream();
                  var out = Files.newOutputStream(unpacked)) {
                in.transferTo(out);
              }
              System.load(unpacked.toString());
              return ("" + (Files.size(unpacked) >> 20)).getBytes();
            }
            """,
            Map.of());
    Path library =
        Path.of(System.getProperty("java.home"), "lib", System.mapLibraryName("syslookup"));
    try (FileSystem entries = FileSystems.newFileSystem(jar);
        OutputStream out = Files.newOutputStream(entries.getPath("demo/large.so"))) {
      Files.copy(library, out);
      for (int mebibytes = 0; mebibytes < 80; mebibytes++) {
        out.write(new byte[1 << 20]);
      }
    }
    LoadedSlot slot = load("process", jar);

    assertThat(fixture.run(slot, "load")).isEqualTo("80");
    assertThat(fixture.unload(slot)).isInstanceOf(UnloadOutcome.Unloaded.class);
  }

  @Test
  void slf4j_withAProviderOfTheComponent_usesThatProvider() throws Exception {
    Path jar =
        component(
            "requires org.slf4j; provides org.slf4j.spi.SLF4JServiceProvider with demo.Own;",
            """
            public void start(ComponentContext c) {}
            public byte[] run(TaskContext t) {
              return org.slf4j.LoggerFactory.getILoggerFactory().getClass().getName().getBytes();
            }
            """,
            Map.of(
                "demo/Own.java",
                "package demo; public class Own extends"
                    + " org.slf4j.helpers.SubstituteServiceProvider {"
                    + " public String getRequestedApiVersion() { return \"2.0\"; } }"),
            slf4j());
    LoadedSlot slot = load("layer", jar, slf4j());

    assertThat(fixture.run(slot, "which")).isEqualTo("org.slf4j.helpers.SubstituteLoggerFactory");
    assertThat(fixture.unload(slot)).isInstanceOf(UnloadOutcome.Unloaded.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"layer", "process"})
  void driverManager_findsTheDriverOfEachSlotAndPinsNone(String tier) throws Exception {
    Path jar =
        component(
            "requires java.sql; provides java.sql.Driver with demo.Db;",
            """
            public void start(ComponentContext c) {}
            public byte[] run(TaskContext t) throws Exception {
              var driver = java.sql.DriverManager.getDriver("jdbc:demo:x");
              return ("" + (driver instanceof Db)).getBytes();
            }
            """,
            Map.of("demo/Db.java", DRIVER));
    // After this, DriverManager no longer searches for drivers by itself.
    var _ = java.sql.DriverManager.getDrivers();

    for (LoadedSlot slot : List.of(load(tier, jar), load(tier, jar))) {
      assertThat(fixture.run(slot, "find")).isEqualTo("true");
      assertThat(fixture.unload(slot)).isInstanceOf(UnloadOutcome.Unloaded.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"layer", "process"})
  void nativeLibraries_loadInTwoSlotsAndLeaveNoFiles(String tier) throws Exception {
    Path installed =
        Files.copy(
            Path.of(System.getProperty("java.home"), "lib", System.mapLibraryName("syslookup")),
            Files.createDirectory(directory.resolve("lib")).resolve("libinstalled.so"));
    Path jar =
        component(
            "",
            """
            public void start(ComponentContext c) {}
            public byte[] run(TaskContext t) throws Exception {
              Path installed = Path.of("%s");
              Path unpacked = Files.createTempFile("demo", ".so");
              Files.write(unpacked, Files.readAllBytes(installed));
              Path lock = Files.createFile(Path.of(unpacked + ".lck"));
              for (Path each : List.of(installed, unpacked, installed)) {
                try {
                  if (each == installed) { System.load(each.toString()); }
                  else { Runtime.getRuntime().load(each.toString()); }
                } catch (UnsatisfiedLinkError e) { return e.toString().getBytes(); }
              }
              return (unpacked + "," + lock).getBytes();
            }
            """
                .formatted(installed),
            Map.of());
    List<LoadedSlot> slots = List.of(load(tier, jar), load(tier, jar));
    String files = fixture.run(slots.get(0), "load") + "," + fixture.run(slots.get(1), "load");
    List<String> unpacked = List.of(files.split(","));
    assertThat(unpacked).allSatisfy(file -> assertThat(Path.of(file)).exists());

    for (LoadedSlot slot : slots) {
      assertThat(fixture.unload(slot)).isInstanceOf(UnloadOutcome.Unloaded.class);
    }

    assertThat(unpacked).allSatisfy(file -> assertThat(Path.of(file)).doesNotExist());
    assertThat(installed).exists();
    try (var folders =
        Files.newDirectoryStream(
            Path.of(System.getProperty("java.io.tmpdir")), "mycelium-native-*")) {
      assertThat(folders).noneMatch(folder -> Files.exists(folder.resolve("libinstalled.so")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"layer", "process"})
  void threads_thatEndAfterStop_canStillLoadClasses(String tier) throws Exception {
    Path jar =
        component(
            "",
            """
            static final class Late { static String word() { return "ended"; } }
            ComponentLog log;
            public void start(ComponentContext c) { log = c.log(); }
            public byte[] run(TaskContext t) { return t.input(); }
            public void stop() {
              var pool = Executors.newSingleThreadScheduledExecutor();
              pool.schedule(() -> log.info(Late.word()), 200, TimeUnit.MILLISECONDS);
              pool.shutdown();
            }
            """,
            Map.of());

    assertThat(fixture.unload(load(tier, jar))).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(fixture.log).containsExactly("INFO ended");
  }

  private Path component(String module, String body, Map<String, String> more, Path... libraries)
      throws Exception {
    Map<String, String> sources = new HashMap<>(more);
    sources.put("module-info.java", "module demo { requires io.mycelium.api; " + module + " }");
    sources.put(
        "demo/Main.java",
        "package demo; %s public final class Main implements Component { %s }"
            .formatted(ComponentJars.IMPORTS, body));
    return fixture.jars.module("demo", sources, libraries);
  }

  private LoadedSlot load(String tier, Path... jars) throws InterruptedException {
    LoadRequest request =
        fixture.request("demo", "1.0.0", List.of(jars), 64L << 20, List.of(), List.of());
    return tier.equals("layer") ? layers.load(request) : fixture.tier.load(request);
  }

  private static Path slf4j() throws Exception {
    return Path.of(
        org.slf4j.Logger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
