package io.mycelium.runtime;

import static io.mycelium.runtime.Fixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.runtime.layer.LoadedComponent;
import io.mycelium.runtime.loader.ClassPathIndex;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Components whose jars are on a class path. */
class ClassPathTest {
  @TempDir private Path directory;
  private Fixture fixture;

  @BeforeEach
  void open() {
    fixture = new Fixture(directory);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Evaluates an expression in a component with these libraries, and proves the unload. */
  private String evaluate(String expression, Path... libraries) throws Exception {
    String source =
        ("package demo; %s public class Main implements Component {"
                + " public void start(ComponentContext c) {}"
                + " public byte[] run(TaskContext t) throws Exception {"
                + " return String.valueOf(%s).getBytes(); } }")
            .formatted(ComponentJars.IMPORTS, expression);
    List<Path> jars = new ArrayList<>(List.of(libraries));
    jars.addFirst(fixture.jars.module("main", Map.of("demo/Main.java", source), libraries));
    jars.add(
        ClassPathIndex.write(
            directory, jars.stream().map(jar -> URI.create("" + jar.getFileName())).toList()));
    // Only the index decides the order.
    LoadedComponent component = fixture.load(jars.reversed().toArray(Path[]::new));
    String result = text(fixture.run(component, "x"));
    assertThat(fixture.unload(component)).isInstanceOf(UnloadOutcome.Unloaded.class);
    return result;
  }

  private static String says(String name, String text) {
    return "package p; public class %s { public static String say() { return \"%s\"; } }"
        .formatted(name, text);
  }

  private static void add(Path jar, String name, byte[] content) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(jar)) {
      Files.createDirectories(zip.getPath("/", name).getParent());
      Files.write(zip.getPath(name), content);
    }
  }

  @Test
  void jars_withSplitPackagesDuplicatesAndNoModuleName_areSearchedInOrder() throws Exception {
    Path first =
        fixture.jars.module("z-default", Map.of("p/A.java", says("A", "first"), "p/note", "one"));
    Path second =
        fixture.jars.module(
            "7",
            Map.of("p/A.java", says("A", "hidden"), "p/B.java", says("B", "b"), "p/note", "two"));

    assertThat(
            evaluate(
                "List.of(p.A.say(), p.B.say(),"
                    + " new String(p.B.class.getResourceAsStream(\"note\").readAllBytes()),"
                    + " getClass().getClassLoader().resources(\"p/note\").count())",
                first,
                second))
        .isEqualTo("[first, b, one, 2]");
  }

  @Test
  void services_ofServiceFilesAndOfModuleDescriptors_areFound() throws Exception {
    String provider = "package %s; public class P implements Runnable { public void run() {} }";
    Path plain =
        fixture.jars.module(
            "plain",
            Map.of(
                "a/P.java",
                provider.formatted("a"),
                "META-INF/services/java.lang.Runnable",
                "a.P"));
    Path named =
        fixture.jars.module(
            "named",
            Map.of(
                "b/P.java",
                provider.formatted("b"),
                "module-info.java",
                "module b { provides java.lang.Runnable with b.P; }"));

    assertThat(
            evaluate(
                "ServiceLoader.load(Runnable.class).stream().map(p -> p.type().getName()).toList()",
                plain,
                named))
        .isEqualTo("[a.P, b.P]");
  }

  @Test
  void jar_forSeveralReleasesWithAStaleSignature_givesThisReleaseAndItsVersion() throws Exception {
    String manifest = "Manifest-Version: 1.0\nMulti-Release: true\nImplementation-Version: 4.2\n";
    Path jar =
        fixture.jars.module(
            "multi",
            Map.of(
                "p/A.java",
                says("A", "old"),
                "META-INF/MANIFEST.MF",
                manifest + "\nName: p/A.class\nSHA-256-Digest: AAAA\n",
                "META-INF/OLD.SF",
                "Signature-Version: 1.0\n",
                "META-INF/OLD.RSA",
                "stale"));
    for (int release : List.of(21, 99)) {
      var _ = fixture.jars.module("v" + release, Map.of("p/A.java", says("A", "for " + release)));
      add(
          jar,
          "META-INF/versions/%d/p/A.class".formatted(release),
          Files.readAllBytes(directory.resolve("v%d.classes/p/A.class".formatted(release))));
    }

    assertThat(
            evaluate("p.A.say() + \" \" + p.A.class.getPackage().getImplementationVersion()", jar))
        .isEqualTo("for 21 4.2");
  }

  @Test
  void library_withItsOwnCopyOfAJdkOrApiClass_doesNotReplaceIt() throws Exception {
    Path jar = fixture.jars.module("old", Map.of("p/A.java", says("A", "")));
    Path copies = Files.copy(jar, directory.resolve("copies.jar"));
    add(copies, "org/w3c/dom/Node.class", new byte[] {1});
    add(copies, "io/mycelium/api/json/Json.class", new byte[] {1});

    assertThat(
            evaluate(
                "org.w3c.dom.Node.class.getModule() + \", \""
                    + " + io.mycelium.api.json.Json.class.getModule()",
                copies))
        .isEqualTo("module java.xml, module io.mycelium.api");
  }

  @Test
  void component_lookingForClassesOrFilesOfTheNode_findsNone() throws Exception {
    String node = "io.mycelium.runtime.layer.ComponentRuntime";

    assertThat(
            evaluate(
                "getClass().getResource(\"/%s.class\") != null ? \"visible\" : Class.forName(\"%s\")"
                    .formatted(node.replace('.', '/'), node)))
        .contains("ClassNotFoundException");
  }

  @Test
  void index_thatListsAFileOutsideTheBundle_isRefused() throws Exception {
    Path outside = Files.writeString(directory.resolve("outside.jar"), "");
    Path index = ClassPathIndex.write(directory.resolve("lib"), List.of(outside.toUri()));

    assertThatThrownBy(() -> fixture.load(index))
        .isInstanceOf(LoadException.class)
        .hasMessageContaining("outside.jar', which is not in the bundle");
  }
}
