package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.persistence.postgres.PostgresServer;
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

/** The member that a release stored goes on, from its PostgreSQL schema and from its backups. */
final class ReleasedPipelinesEndToEnd {
  /** The port of the webhook in {@code compatibility/parts/pipelines}. */
  private static final int WEBHOOK_PORT = 18066;

  private final List<String> messages = new CopyOnWriteArrayList<>();
  private final PostgresServer postgres = new PostgresServer("");
  private final HttpServer receiver;
  private final Path temp;
  private final Program fleet;

  ReleasedPipelinesEndToEnd(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
    this.receiver = Samples.receiver(WEBHOOK_PORT, "/hook", messages);
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    receiver.stop(0);
    postgres.close();
    fleet.assertNoOrphan();
  }

  @Tag("postgresql")
  @ParameterizedTest
  @MethodSource(Samples.SINCE_PIPELINES)
  void schema_ofARelease_hasItsDataAndGoesOn(Path release) throws Exception {
    Samples.unzip(release.resolve("pipelines.zip"), temp);
    var _ = postgres.start().admin("\\i '%s'".formatted(temp.resolve("schema.sql")));
    String journal = "postgresql://fleet:fleet@127.0.0.1:%d/fleet".formatted(postgres.port());

    fleet.done("up", "--journal", journal, "--detach");

    assertThat(fleet.done("backup-schedule", "show")).contains("/mycelium-sample/backups");
    assertGoesOn(release);
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource(Samples.SINCE_PIPELINES)
  void scheduledBackup_ofARelease_hasItsDataAndGoesOn(Path release) throws Exception {
    Samples.unzip(release.resolve("pipelines.zip"), temp);
    Files.move(fleet.data(), temp.resolve("lost"));
    String backups = temp.resolve("backups").toString();
    fleet.doneAlone("restore", "--check", backups);
    fleet.done("restore", backups);
    fleet.done("journal", "end-hold");

    fleet.done("up", "--detach");

    assertGoesOn(release);
  }

  private void assertGoesOn(Path release) throws IOException, InterruptedException {
    Samples.assertAnswers(release.resolve("pipelines-answers.txt"), new Surface(temp), "");
    // The requests have fetched these.
    assertThat(temp.resolve("stats/total")).hasContent("9");
    assertThat(temp.resolve("batched/b.txt/words")).hasContent("3");
    assertThat(temp.resolve("listed/1001")).hasContent("page");
    // The image has both packages, but the list that 0.3.0 made has only the first.
    assertThat(fleet.run("audit", "exposure", "pkg:deb/debian/show", "-o", "json").output())
        .containsPattern("\"verdict\" *: *\"affected\"");
    assertThat(fleet.run("audit", "exposure", "pkg:npm/padding").output()).contains("boxed.image");

    assertThat(fleet.done("run", "books", "count", "--each", temp + "/texts/*.txt", "--reuse"))
        .contains("3 reused");
    assertPipelineIsReused();
    fleet.done("release", "install-bundled", "pipelines", "--home", Program.HOME.toString());
    assertPipelineIsReused();
    Samples.eventually(() -> assertThat(messages).anyMatch(body -> body.contains("batched")));
  }

  private void assertPipelineIsReused() throws IOException, InterruptedException {
    assertThat(fleet.done("pipelines", "run", temp + "/stats.yaml", "--file", temp + "/texts"))
        .contains("count: 3 reused", "total: 1 reused");
  }
}
