package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.Component;
import io.mycelium.distribution.Digest;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import io.mycelium.runtime.layer.ComponentRuntime;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import org.bouncycastle.crypto.Signer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.springframework.boot.loader.launch.JarLauncher;

/** The host in JVMs that know nothing of it, and beside other hosts. */
final class GuestTest extends HostFixture {
  private static final List<Class<?>> LIBRARIES =
      List.of(
          ComponentHost.class,
          ComponentRuntime.class,
          Digest.class,
          Component.class,
          Signer.class,
          Logger.class);

  @BeforeEach
  void publishFirst() throws IOException {
    publisher.publish("greeter", "1.0.0", "large");
  }

  private static Path home(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> onClassPath() {
    return List.of(
        "-cp",
        Stream.concat(Stream.of(Application.class), LIBRARIES.stream())
            .map(type -> home(type).toString())
            .collect(Collectors.joining(File.pathSeparator)),
        Application.class.getName());
  }

  private static URLClassLoader secondCopy() throws IOException {
    List<URL> path = new ArrayList<>(List.of(home(Application.class).toUri().toURL()));
    for (Class<?> library : LIBRARIES) {
      path.add(home(library).toUri().toURL());
    }
    return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private Process launch(List<String> program, URI source, String... isolated) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    command.addAll(program);
    command.addAll(List.of(Publisher.KEY.id().hex(), source.toString(), directory.toString()));
    command.addAll(List.of(isolated));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /** All that the process prints, but for SLF4J's note that it has no provider. */
  private static List<String> output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        .lines()
        .filter(line -> !line.startsWith("SLF4J"))
        .toList();
  }

  @Test
  void application_withoutFlags_getsNoWarningAndKeepsItsGlobalState() throws IOException {
    assertThat(output(launch(onClassPath(), serve().address())))
        .containsExactly("hello Ada", "proven: true", "changed: []");
  }

  @Test
  void springBootJar_runsAComponentInItsJvm_andInAProcess() throws IOException {
    List<String> program = List.of("-jar", bootJar().toString());

    assertThat(output(launch(program, publisher.folder.toUri())))
        .containsExactly("hello Ada", "proven: true", "changed: []");
    assertThat(output(launch(program, publisher.folder.toUri(), "greeter")))
        .containsExactly("hello Ada", "proven: true", "changed: []");
  }

  private Path bootJar() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, JarLauncher.class.getName());
    manifest.getMainAttributes().putValue("Start-Class", Application.class.getName());
    Path jar = home.resolve("application.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        var loader = java.nio.file.FileSystems.newFileSystem(home(JarLauncher.class))) {
      addAll(loader.getPath("/"), out);
      out.putNextEntry(new JarEntry("BOOT-INF/classes/"));
      for (Class<?> type : List.of(Application.class, Greeter.class, Greeter.Greeting.class)) {
        Publisher.add(out, type, "BOOT-INF/classes/");
      }
      for (Class<?> library : LIBRARIES) {
        nest(out, library);
      }
    }
    return jar;
  }

  private void nest(JarOutputStream out, Class<?> library) throws IOException {
    Path jar = home(library);
    if (Files.isDirectory(jar)) {
      jar = home.resolve("library.jar");
      try (JarOutputStream packed = new JarOutputStream(Files.newOutputStream(jar))) {
        addAll(home(library), packed);
      }
    }
    byte[] bytes = Files.readAllBytes(jar);
    CRC32 checksum = new CRC32();
    checksum.update(bytes);
    JarEntry entry = new JarEntry("BOOT-INF/lib/" + library.getSimpleName() + ".jar");
    entry.setMethod(ZipEntry.STORED);
    entry.setSize(bytes.length);
    entry.setCrc(checksum.getValue());
    out.putNextEntry(entry);
    out.write(bytes);
  }

  private static void addAll(Path folder, JarOutputStream out) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(each -> !each.endsWith("MANIFEST.MF"))
              .toList()) {
        out.putNextEntry(new JarEntry(folder.relativize(file).toString()));
        Files.copy(file, out);
      }
    }
  }

  @Test
  void process_thatIsKilledInADownload_leavesADirectoryThatWorks() throws Exception {
    WebFolder web = serve();
    bare().source(web.address()).start().close();
    web.behave(WebFolder.Conduct.STALLS);
    Process process = launch(onClassPath(), web.address());
    try {
      soon().until(() -> web.answers.contains("greeter-1.0.0.bundle 200"));
      assertFails(Reason.DIRECTORY, builder()::start).contains("another host");
    } finally {
      process.destroyForcibly().waitFor();
    }

    assertThat(served(start(builder()))).isEqualTo("1.0.0");
  }

  @Test
  void secondHost_isRefusedTheSameDirectory_andWorksInItsOwn() throws Exception {
    Greeter first = greeter(start(builder())).service();

    assertFails(Reason.DIRECTORY, builder()::start).contains("another host", "its own directory");
    try (URLClassLoader copy = secondCopy()) {
      var main = copy.loadClass(Application.class.getName()).getMethod("main", String[].class);
      String[] arguments = {
        Publisher.KEY.id().hex(), publisher.folder.toUri().toString(), directory.toString()
      };
      assertThatThrownBy(() -> main.invoke(null, (Object) arguments))
          .cause()
          .hasMessageContaining("another host");
    }
    assertThat(output(launch(onClassPath(), publisher.folder.toUri())).getFirst())
        .contains("another host");

    try (ComponentHost second = builder().directory(home.resolve("second")).start()) {
      assertThat(served(second)).isEqualTo("1.0.0");
    }
    assertThat(first.greet("Ada").text()).isEqualTo("hello Ada");
  }

  @Test
  void directory_thatIsNotThisHosts_isRefusedAndLeftAlone() throws IOException {
    Path precious =
        Files.createFile(Files.createDirectories(directory.resolve("work")).resolve("thesis.txt"));
    assertFails(Reason.DIRECTORY, builder()::start).contains("has other files");
    Files.writeString(directory.resolve("format"), "mycelium-host 2\n");
    assertFails(Reason.DIRECTORY, builder()::start).contains("mycelium-host 2", "newer library");
    assertThat(precious).exists();

    Files.writeString(directory.resolve("format"), "mycelium-host 1\n");
    builder().start().close();
    assertFails(Reason.DIRECTORY, builder().trust("a".repeat(64))::start)
        .contains(Publisher.KEY.id().hex());
    Files.writeString(directory.resolve("versions.json"), "{\"greeter");
    assertFails(Reason.DIRECTORY, builder()::start).contains("versions.json", "delete it");
  }

  @Test
  void builder_refusesWhatIsMissingOrWrong() {
    assertThatThrownBy(ComponentHost.builder()::start).hasMessageContaining("trust(...)");
    assertThatThrownBy(bare()::start).hasMessageContaining("source(...)");
    assertThatThrownBy(() -> builder().trust("secret"))
        .hasMessageContaining("64 hexadecimal digits")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> builder().grace(Duration.ofSeconds(-1)))
        .hasMessageContaining("grace is PT-1S");
    assertThatThrownBy(bare().source(URI.create("maven+file:///repository#acme"))::start)
        .hasMessageContaining("release log");
    assertThat(directory).doesNotExist();
  }
}
