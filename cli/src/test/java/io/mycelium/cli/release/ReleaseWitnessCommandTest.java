package io.mycelium.cli.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.cli.RootCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The witness outside of the fleet, which may ask a node that somebody has taken over. */
final class ReleaseWitnessCommandTest {
  /** It gives up after so many, or a test that fails would never end. */
  private static final int MANY = 100;

  @TempDir private Path temp;
  private final StringWriter err = new StringWriter();
  private final AtomicInteger sent = new AtomicInteger();

  @SuppressWarnings("NullAway.Init")
  private FleetDirectory directory;

  @SuppressWarnings("NullAway.Init")
  private HttpServer node;

  @BeforeEach
  void start() throws IOException {
    directory =
        FleetDirectory.openOrFound(
            temp.resolve("fleet"), InstantSource.system(), new SecureRandom());
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.start();
  }

  @AfterEach
  void stop() {
    node.stop(0);
  }

  private void answers(HttpHandler handler) {
    node.createContext("/v1/statements", handler);
  }

  @Test
  void log_thatRepeatsItself_isReadUpToTheFirstRepetition() throws IOException {
    SigningKey root = KeyFiles.readPrivate(directory.rootKey());
    ReleaseStatement said =
        new ReleaseStatement.Delegate(new NamePattern("acme.*"), root.publicKeys());
    byte[] statement = SignedStatement.sign(said, root.id(), root).cose();
    byte[] page =
        Json.MAPPER.writeValueAsBytes(
            Map.of("items", List.of(Map.of("facts", Map.of("statement", statement)))));
    byte[] last = Json.MAPPER.writeValueAsBytes(Map.of("items", List.of()));
    answers(
        exchange -> {
          byte[] answer = sent.incrementAndGet() < MANY ? page : last;
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });

    assertThat(witness()).isEqualTo(ExitCodes.FAILED);

    assertThat(err.toString()).contains("statement 2 of the log repeats statement 1");
    assertThat(sent).hasValue(2);
  }

  @Test
  void answer_withoutAnEnd_isCutOffAtItsLimit() {
    byte[] mebibyte = " ".repeat(1 << 20).getBytes(StandardCharsets.US_ASCII);
    answers(
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          try (OutputStream body = exchange.getResponseBody()) {
            while (sent.incrementAndGet() < MANY) {
              body.write(mebibyte);
            }
          }
        });

    assertThat(witness()).isEqualTo(ExitCodes.FAILED);

    assertThat(err.toString())
        .contains("exceeds the limit of %d bytes".formatted(ApiClient.MAX_ANSWER_BYTES));
    assertThat(sent).hasValueLessThan(MANY);
  }

  @Test
  void answer_thatIsSilentInTheMiddle_isGivenUp() throws Exception {
    CountDownLatch over = new CountDownLatch(1);
    answers(
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
          awaitQuietly(over);
          // A whole answer to whoever has waited so long, who then fails the test.
          exchange.getResponseBody().write('}');
          exchange.close();
        });
    ApiClient client =
        new ApiClient(
            URI.create("http://127.0.0.1:" + node.getAddress().getPort()),
            "token",
            Duration.ofMillis(200));
    try {
      assertThatThrownBy(() -> client.get("/v1/statements"))
          .isInstanceOf(UndecidedException.class)
          .hasMessageContaining("did not finish its response within PT0.2S");
    } finally {
      over.countDown();
    }
  }

  /** But not for ever, or a test that fails would never end. */
  private static void awaitQuietly(CountDownLatch over) {
    try {
      var _ = over.await(20, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void head_signedByAClockThatWasAhead_isSignedAnewOnceItIsRight() throws IOException {
    answersAnEmptyLog();
    assertThat(witness()).as(err.toString()).isZero();
    Path file = temp.resolve("head");
    SigningKey auditor = KeyFiles.readPrivate(temp.resolve("auditor.key"));
    PublicKeySet root = KeyFiles.readPrivate(directory.rootKey()).publicKeys();
    Instant ahead = InstantSource.system().instant().plus(Duration.ofHours(2));
    Files.write(
        file, WitnessedHead.sign(root.id(), ReleaseLog.rootedIn(root).head(), ahead, auditor));

    assertThat(sign()).as(err.toString()).isZero();

    WitnessedHead signed =
        WitnessedHead.verify(Files.readAllBytes(file), root.id(), id -> auditor.publicKeys());
    assertThat(signed.at()).isBefore(ahead.minus(Duration.ofHours(1)));
  }

  private void answersAnEmptyLog() throws IOException {
    byte[] nothing = Json.MAPPER.writeValueAsBytes(Map.of("items", List.of()));
    answers(
        exchange -> {
          exchange.sendResponseHeaders(200, nothing.length);
          exchange.getResponseBody().write(nothing);
          exchange.close();
        });
  }

  @Test
  void head_thatWasSigned_outlivesAPowerLoss() throws IOException {
    answersAnEmptyLog();
    Path events = temp.resolve("forced.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      assertThat(witness()).as(err.toString()).isZero();
      recording.stop();
      recording.dump(events);
    }

    assertThat(temp.resolve("head")).exists();
    assertThat(RecordingFile.readAllEvents(events))
        .extracting(event -> event.getString("path"))
        .containsSubsequence(temp.resolve("head.new").toString(), temp.toString());
  }

  private int witness() {
    assertThat(run("keys", "generate", temp.resolve("auditor"))).isZero();
    return sign();
  }

  private int sign() {
    return run(
        "release",
        "witness",
        temp.resolve("head"),
        "--key",
        temp.resolve("auditor.key"),
        "--data",
        directory.root(),
        "--url",
        "http://127.0.0.1:" + node.getAddress().getPort());
  }

  private int run(Object... arguments) {
    String[] words = List.of(arguments).stream().map(String::valueOf).toArray(String[]::new);
    CommandLine line = RootCommand.commandLineFor(words);
    line.setOut(new PrintWriter(new StringWriter(), true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(words);
  }
}
