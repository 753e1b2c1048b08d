package io.mycelium.benchmarks.consensus;

import static io.mycelium.benchmarks.consensus.RaftLoadComponent.SECONDS;
import static io.mycelium.benchmarks.consensus.RaftLoadComponent.VALUE_BYTES;
import static io.mycelium.benchmarks.consensus.RaftLoadComponent.WRITERS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.benchmarks.measure.Contest;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.SparePorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Groups of three processes on loopback, under the load of {@link RaftLoadComponent}. */
public final class RaftBaselines implements AutoCloseable {
  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

  private final Path work;
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  RaftBaselines(Path work) throws IOException {
    this.work = Files.createDirectories(work);
  }

  /** Ratis with mutual TLS. The writers are in the first member's JVM. */
  Contest.Contestant ratis(Path libraries) throws IOException, InterruptedException {
    Path source = work.resolve("BareRatis.java");
    try (InputStream in = RaftBaselines.class.getResourceAsStream("BareRatis.java")) {
      Files.copy(Objects.requireNonNull(in), source);
    }
    String keytool =
        "-genkeypair -keyalg EC -groupname secp256r1 -dname CN=bench -ext san=ip:127.0.0.1"
            + " -keystore keys.p12 -storepass benchmark";
    start(JDK.resolve("keytool").toString(), keytool).waitFor();
    List<String> ports = ports(3);
    Path classPath = Files.createSymbolicLink(work.resolve("lib"), libraries.toAbsolutePath());
    for (String port : ports) {
      start(
          JDK.resolve("java").toString(),
          "-Xmx512m -XX:+UseSerialGC -cp %s/* BareRatis.java . %s %s"
              .formatted(classPath.getFileName(), port, String.join(",", ports)));
    }
    Process first = processes.get(processes.size() - ports.size());
    return () -> {
      first
          .outputWriter(UTF_8)
          .append("%d %d %d\n".formatted(WRITERS, VALUE_BYTES, SECONDS))
          .flush();
      String rate = first.inputReader(UTF_8).readLine();
      if (rate == null) {
        throw new RunFailedException("bare Ratis has ended: " + Files.readString(log()));
      }
      return Double.parseDouble(rate);
    };
  }

  static boolean hasEtcd() {
    return isInstalled("etcd");
  }

  public static boolean isInstalled(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  /** Etcd without TLS, through its JSON gateway. */
  Contest.Contestant etcd() throws IOException {
    List<String> urls = ports(6).stream().map(port -> "http://127.0.0.1:" + port).toList();
    String cluster =
        Stream.of(0, 1, 2).map(i -> "e" + i + "=" + urls.get(i)).collect(Collectors.joining(","));
    for (int i = 0; i < 3; i++) {
      start(
          "etcd",
          ("--name e%d --listen-peer-urls %2$s --initial-advertise-peer-urls %2$s"
                  + " --listen-client-urls %3$s --advertise-client-urls %3$s --initial-cluster %4$s")
              .formatted(i, urls.get(i), urls.get(i + 3), cluster));
    }
    String value = Base64.getEncoder().encodeToString(new byte[VALUE_BYTES]);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(urls.getLast() + "/v3/kv/put"))
            .timeout(Duration.ofSeconds(30))
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"key\":\"aw==\",\"value\":\"" + value + "\"}"))
            .build();
    Callable<Boolean> put =
        () -> {
          HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
          if (response.statusCode() != 200) {
            throw new IOException("etcd refused a write: " + response.body());
          }
          return true;
        };
    Awaitility.await("etcd").atMost(Duration.ofMinutes(1)).ignoreExceptions().until(put);
    return () -> {
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        return RaftLoadComponent.rate(threads, put);
      }
    };
  }

  private Process start(String program, String arguments) throws IOException {
    Process process =
        new ProcessBuilder(
                Stream.concat(Stream.of(program), Stream.of(arguments.split(" "))).toList())
            .directory(work.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .start();
    processes.add(process);
    return process;
  }

  private Path log() {
    return work.resolve("errors.log");
  }

  private static List<String> ports(int count) {
    return Stream.generate(SparePorts::next).distinct().limit(count).map(String::valueOf).toList();
  }

  @Override
  public void close() {
    http.close();
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
