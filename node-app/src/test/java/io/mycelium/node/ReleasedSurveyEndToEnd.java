package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A release's run over a sheet is reused, its proof verifies, and its heartbeat goes on. */
@Tag("slow")
final class ReleasedSurveyEndToEnd {
  /** The port of the heartbeat in {@code compatibility/parts/survey}. */
  private static final int MONITOR_PORT = 18067;

  private final List<String> messages = new CopyOnWriteArrayList<>();
  private final HttpServer monitor;
  private final Path temp;
  private final Program fleet;

  ReleasedSurveyEndToEnd(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
    this.monitor = Samples.receiver(MONITOR_PORT, "/ping", messages);
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    monitor.stop(0);
    fleet.assertNoOrphan();
  }

  @ParameterizedTest
  @MethodSource(Samples.SINCE_SHEETS)
  void survey_ofARelease_hasItsDataAndGoesOn(Path release) throws Exception {
    Samples.unzip(release.resolve("survey.zip"), temp);

    fleet.done("up", "--detach");

    Samples.assertAnswers(release.resolve("survey-answers.txt"), new Surface(temp), "");
    // The requests have fetched this.
    Path report = temp.resolve("report/report");
    assertThat(report).hasContent("7");
    String root = Files.readString(temp.resolve("survey.root")).strip();
    assertThat(
            fleet.doneAlone(
                "audit",
                "verify",
                temp + "/survey.proof",
                "--subject",
                report.toString(),
                "--root",
                root))
        .contains("verified");
    assertRunIsReused();
    fleet.done("release", "install-bundled", "pipelines", "--home", Program.HOME.toString());
    assertRunIsReused();
    Samples.eventually(() -> assertThat(messages).anyMatch(body -> body.contains("heartbeat")));
  }

  private void assertRunIsReused() throws IOException, InterruptedException {
    assertThat(fleet.done("pipelines", "run", temp + "/survey.yaml", "--file", temp + "/survey"))
        .contains("select: 2 reused", "report: 1 reused");
  }
}
