package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import io.mycelium.api.Version;
import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A bundle names the API version that it needs, so a released version must gain nothing. */
class ApiAdditionsTest {
  @Test
  void api_withTheVersionOfARelease_hasNoAdditions() throws IOException {
    Set<String> added = surface(Rooms.ROOT.resolve("component-api/target/classes"));
    assertThat(added).contains("io/mycelium/api/Component stop()V");
    boolean released;
    Path file = Samples.last().resolve("api/component-api.jar");
    try (FileSystem jar = FileSystems.newFileSystem(file)) {
      Version version = versionOf(jar);
      assertThat(Component.API_VERSION).isGreaterThanOrEqualTo(version);
      released = version.equals(Component.API_VERSION);
      added.removeAll(surface(jar.getPath("/")));
    }

    assertThat(released ? added : Set.<String>of())
        .as(
            "additions to the released component API %s: raise its last number, as docs/internals/compatibility.md says",
            Component.API_VERSION)
        .isEmpty();
  }

  /** Maven keeps the first jar that it has seen of a version, and each release has other jars. */
  @Test
  void apiVersion_ofALaterProgram_isNew() throws IOException {
    Path release = Samples.last();
    try (FileSystem jar = FileSystems.newFileSystem(release.resolve("api/component-api.jar"))) {
      assertThat(Component.API_VERSION.equals(versionOf(jar)))
          .as("whether the API has the version of %s; raise both or neither", release.getFileName())
          .isEqualTo(release.endsWith(ProgramVersion.CURRENT.toString()));
    }
  }

  private static Version versionOf(FileSystem jar) throws IOException {
    Path file = jar.getPath("META-INF/maven/io.mycelium/component-api/pom.properties");
    try (InputStream in = Files.newInputStream(file)) {
      Properties properties = new Properties();
      properties.load(in);
      return Version.parse(properties.getProperty("version"));
    }
  }

  private static Set<String> surface(Path classes) throws IOException {
    Set<String> surface = new TreeSet<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        ClassModel type = ClassFile.of().parse(file);
        if (isVisible(type.flags())) {
          String name = type.thisClass().asInternalName();
          surface.add(name);
          type.interfaces().forEach(each -> surface.add(name + " is " + each.asInternalName()));
          type.fields().stream()
              .filter(each -> isVisible(each.flags()))
              .forEach(each -> surface.add(name + " " + each.fieldName()));
          type.methods().stream()
              .filter(each -> isVisible(each.flags()))
              .forEach(each -> surface.add(name + " " + each.methodName() + each.methodType()));
        }
      }
    }
    return surface;
  }

  private static boolean isVisible(AccessFlags flags) {
    return (flags.has(AccessFlag.PUBLIC) || flags.has(AccessFlag.PROTECTED))
        && !flags.has(AccessFlag.SYNTHETIC);
  }
}
