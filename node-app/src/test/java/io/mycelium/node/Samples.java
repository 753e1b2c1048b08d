package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.api.Version;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Reads the folders in {@code compatibility/}, one for each release. */
final class Samples {
  /** The method source of the folders that have services, an export and machines. */
  static final String AFTER_THE_FIRST = "io.mycelium.node.Samples#afterTheFirst";

  /** The method source of the folders that also have programs and a worker. */
  static final String SINCE_PROGRAMS = "io.mycelium.node.Samples#withPrograms";

  /** The method source of the folders that also have a pipeline on PostgreSQL. */
  static final String SINCE_PIPELINES = "io.mycelium.node.Samples#withPipelines";

  /** The method source of the folders that also have a run over a sheet, and its proof. */
  static final String SINCE_SHEETS = "io.mycelium.node.Samples#withSheets";

  /** The method source of the releases before {@link #last}, for the suite {@code upgrade}. */
  static final String EARLIER = "io.mycelium.node.Samples#earlier";

  /** This release had no services, no exports and only one machine. */
  static final String FIRST = "0.1.0";

  private static final Version WITH_PROGRAMS = Version.parse("0.2.0");
  private static final Version WITH_PIPELINES = Version.parse("0.3.0");
  private static final Version WITH_SHEETS = Version.parse("0.4.0");
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(60);

  private Samples() {}

  static List<Path> all() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../compatibility"))) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d.*"))
          .sorted(Comparator.comparing(Samples::versionOf))
          .toList();
    }
  }

  /** The only folder with the lists and jars of the interfaces. */
  static Path last() throws IOException {
    return all().getLast();
  }

  static List<Path> earlier() throws IOException {
    List<Path> all = all();
    return all.subList(0, all.size() - 1);
  }

  /** The folders of the releases since workers, programs and jobs. */
  static List<Path> withPrograms() throws IOException {
    return since(WITH_PROGRAMS);
  }

  static List<Path> withPipelines() throws IOException {
    return since(WITH_PIPELINES);
  }

  static List<Path> withSheets() throws IOException {
    return since(WITH_SHEETS);
  }

  private static List<Path> since(Version first) throws IOException {
    return all().stream().filter(release -> versionOf(release).compareTo(first) >= 0).toList();
  }

  static Version versionOf(Path release) {
    return Version.parse(release.getFileName().toString());
  }

  static List<Path> afterTheFirst() throws IOException {
    return all().stream().filter(release -> !release.endsWith(FIRST)).toList();
  }

  /** Repeats the recorded requests that begin with the prefix, and compares the answers. */
  static void assertAnswers(Path recorded, Surface surface, String prefix)
      throws IOException, InterruptedException {
    Map<String, List<String>> answers = new LinkedHashMap<>();
    List<String> last = new ArrayList<>();
    for (String line : Files.readAllLines(recorded)) {
      if (line.startsWith(Surface.INDENT)) {
        last.add(line.substring(Surface.INDENT.length()));
      } else {
        last = new ArrayList<>();
        answers.put(line, last);
      }
    }
    answers.keySet().removeIf(request -> !request.startsWith(prefix));
    assertThat(answers).isNotEmpty();
    for (var answer : answers.entrySet()) {
      String request = answer.getKey();
      if (request.matches(
          "(= )?(GET|get|describe|memory|status|node readiness|volume list)\\b.*")) {
        eventually(() -> assertAnswer(surface, request, answer.getValue()));
      } else {
        assertAnswer(surface, request, answer.getValue());
      }
    }
  }

  private static void assertAnswer(Surface surface, String request, List<String> recorded)
      throws IOException, InterruptedException {
    assertThat(surface.fields(request)).as(request).containsAll(recorded);
  }

  /** Starts the server that a sample's webhook posts to. */
  static HttpServer receiver(int port, String path, List<String> messages) throws IOException {
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            0,
            path,
            exchange -> {
              try (exchange) {
                messages.add(
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
              }
            });
    server.start();
    return server;
  }

  /** For a view that a node updates in the background. */
  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(CATCH_UP_LIMIT).untilAsserted(assertion);
  }

  /** Keeps the executable bits, which cached bundles have. */
  static void unzip(Path archive, Path folder) throws IOException {
    try (FileSystem zip =
            FileSystems.newFileSystem(archive, Map.of("enablePosixFileAttributes", true));
        Stream<Path> entries = Files.walk(zip.getPath(""))) {
      for (Path entry : entries.toList()) {
        Path file = folder.resolve(entry.toString());
        if (Files.isDirectory(entry)) {
          Files.createDirectories(file);
        } else {
          writePrivate(file, Files.readAllBytes(entry));
          if (Files.getPosixFilePermissions(entry).contains(PosixFilePermission.OWNER_EXECUTE)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
          }
        }
      }
    }
  }

  /** The program refuses a key that others can read. */
  static void writePrivate(Path file, byte[] content) throws IOException {
    Files.setPosixFilePermissions(
        Files.write(file, content), PosixFilePermissions.fromString("rw-------"));
  }
}
