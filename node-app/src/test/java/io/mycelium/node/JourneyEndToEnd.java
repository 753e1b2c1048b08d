package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user's work on one member and one worker, from the installation of the archives to a restore.
 * Each command goes through the installed launcher.
 */
@Tag("journey")
final class JourneyEndToEnd {
  private static final String BOOKS =
      """
      component: books
      memory: 32 MiB
      operations:
        count: {command: [bash, -c, 'echo counting >&2; cat "$MYCELIUM_INPUTS"/* | wc -w']}
        sum: {command: [bash, -c, 'echo $(($(cat "$MYCELIUM_INPUTS"/*/stdout | paste -sd+)))']}
        tick: {command: [bash, -c, 'i=0; until [ -e "$MYCELIUM_STATE/stop" ]; do echo $((i += 1)) | tee -a "$MYCELIUM_STATE/ticks"; sleep 0.2; done']}
        copy: {command: [sh, -c, 'tr a-z A-Z <"$MYCELIUM_INPUTS/note" >"$MYCELIUM_OUTPUTS/note"']}
      """;

  /** Its steps share their state folder with {@code tick}. */
  private static final String PIPELINE =
      """
      pipeline: stats
      steps:
        count: {run: books/count, each: input/texts/*.txt, reuse: true}
        total: {run: books/sum, files: [count/*/stdout], reuse: true}
      """;

  private static final String SITE =
      """
      component: site
      version: 1.0.0
      memory: 32 MiB
      image: oci:../image:latest
      operations:
        greet: {command: [/bin/busybox, cat, /greeting, $MYCELIUM_SECRETS/name]}
        serve: {command: [/bin/busybox, httpd, -f, -p, '127.0.0.1:$PORT'], health: {http: /}}
      """;

  private static final String FUNCTIONS =
      """
      set -euo pipefail
      mycelium() { "mycelium-$VERSION/bin/mycelium" "$@"; }
      worker() { "mycelium-worker-$VERSION/bin/mycelium" "$@" --data worker; }
      """;

  private final Path temp;
  private final BareShell shell;

  JourneyEndToEnd(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.shell = new BareShell(temp);
    shell
        .environment()
        .putAll(
            Map.of(
                "PATH", "/usr/bin:/bin",
                "CHECKOUT", Program.HOME.toString(),
                "VERSION", ProgramVersion.CURRENT.toString(),
                "ADDRESS", "127.0.0.64",
                "WEB_PORT", Integer.toString(SparePorts.next()),
                "MYCELIUM_DATA", temp.resolve("fleet").toString(),
                "MYCELIUM_STARTUP_CACHE", "wait"));
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    Program member = new Program(temp, "fleet");
    new Program(temp, "worker").run("down");
    member.run("down");
    member.assertNoOrphan();
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void work_onAnInstalledFleet_outlivesARestartAndARestore() throws Exception {
    install();
    runTaskAndJob();
    runPipelineTwice();
    runImage();
    updateService();
    restartUnderSchedule();
    submitErasableTask();
    seal();
    erase();
    backUpAndRestore();
    verifyLog();
  }

  private void install() throws IOException, InterruptedException {
    run(
        """
        JAVA_HOME='%s' MYCELIUM_SKIP_BUILD=1 "$CHECKOUT/mycelium" package --no-javadoc
        for name in mycelium components worker; do tar -xzf "$CHECKOUT/build/$name-$VERSION.tar.gz"; done
        mycelium up --advertise "$ADDRESS" --detach
        mycelium join-token create --worker >token
        MYCELIUM_STARTUP_CACHE=off worker join "$ADDRESS" --token-file token --detach
        mycelium release install-bundled pipelines image-tools
        mkdir backups books site texts
        for n in 1 2 3 4 5; do seq "${n}00" >"texts/$n.txt"; done
        """
            .formatted(System.getProperty("java.home")));
  }

  private void runTaskAndJob() throws IOException, InterruptedException {
    Files.writeString(temp.resolve("books/component.yaml"), BOOKS);
    run(
        """
        mycelium publish books
        mycelium task submit --id first --component books --operation count --file texts/1.txt --on worker-1 --wait
        mycelium run books count --each 'texts/*.txt' --job counts --output-dir counts
        """);
    assertThat(fact("describe task first", "result")).isEqualTo("100\n");
    assertThat(run("mycelium task logs first")).contains("counting");
    assertCounts("counts");
  }

  private void runPipelineTwice() throws IOException, InterruptedException {
    Files.writeString(temp.resolve("stats.yaml"), PIPELINE);
    assertThat(runPipeline()).contains("count: 5 ran", "total: 1 ran");
    run("echo three more words >>texts/2.txt");
    assertThat(runPipeline()).contains("count: 1 ran, 4 reused", "total: 1 ran");
  }

  private void runImage() throws IOException, InterruptedException {
    Files.writeString(temp.resolve("site/component.yaml"), SITE);
    run(
        """
        mkdir -p root/bin && cp "$(command -v busybox)" root/bin
        printf 'Hello, ' >root/greeting
        tar -cf layer.tar -C root .
        umoci init --layout image
        umoci new --image image:latest
        umoci raw add-layer --image image:latest layer.tar
        printf 'first edition' >site/index.html
        mycelium publish site
        printf Ada | mycelium secret set site name
        """);
    assertImageRuns();
  }

  private void updateService() throws IOException, InterruptedException {
    run("mycelium service add web --component site --operation serve --port $WEB_PORT");
    awaitPage("first edition");
    run(
        """
        printf 'second edition' >site/index.html
        sed -i 's/^version: .*/version: 1.0.1/' site/component.yaml
        mycelium publish site
        mycelium wait service web --for version=1.0.1
        mycelium wait service web --for state=running
        """);
    awaitPage("second edition");
  }

  private void restartUnderSchedule() throws IOException, InterruptedException {
    run(
        """
        mycelium task submit --id long --component books --operation tick --on worker-1
        mycelium wait task long --for state=running
        mycelium schedule add minutely --cron '* * * * *' --component books --operation count --each 'texts/*.txt' --same-files
        mycelium down
        mycelium up --detach
        """);
    awaitPage("second edition");
    assertImageRuns();
    assertProgramOutlivesItsNode();
    assertThat(runPipeline()).contains("count: 5 reused", "total: 1 reused");
    eventually(
        () -> assertThat(run("mycelium get jobs")).containsPattern("minutely\\.\\d.* succeeded"));
    run("mycelium schedule pause minutely");
  }

  private void assertProgramOutlivesItsNode() throws IOException, InterruptedException {
    run(
        """
        MYCELIUM_STARTUP_CACHE=off worker restart
        touch worker/nodes/worker-1/data/books/stop
        mycelium task output long --stdout --wait >ticks
        """);
    assertThat(fact("describe task long", "attempt")).isEqualTo("1");
    assertThat(temp.resolve("ticks"))
        .isNotEmptyFile()
        .hasSameTextualContentAs(temp.resolve("worker/nodes/worker-1/data/books/ticks"));
  }

  private void submitErasableTask() throws IOException, InterruptedException {
    run(
        """
        echo a-private-note >note
        mycelium config set tasks.erasable true
        mycelium task submit --id private --component books --operation copy --file note --on worker-1 --wait
        mycelium config unset tasks.erasable
        """);
    assertThat(privateFiles()).contains("fleet/", "worker/");
  }

  private void seal() throws IOException, InterruptedException {
    run("mycelium config set journal.retention 10s");
    eventually(() -> assertThat(run("mycelium get tasks")).doesNotContain("first"));
    run("mycelium config unset journal.retention");
    assertThat(run("mycelium audit why task first")).contains("succeeded");
  }

  private void erase() throws IOException, InterruptedException {
    run("mycelium task erase private");
    eventually(() -> assertThat(privateFiles()).isEmpty());
  }

  private void backUpAndRestore() throws IOException, InterruptedException {
    runPipeline();
    run(
        """
        mycelium backup-schedule set "$PWD/backups"
        mycelium down
        chmod -R u+w fleet && rm -r fleet
        mycelium restore --check backups
        mycelium restore backups
        mycelium up --advertise "$ADDRESS" --detach
        mycelium backup-schedule set "$PWD/backups" --take-over
        mycelium journal end-hold
        mycelium schedule trigger minutely
        mycelium job output minutely.manual-1 --wait --output-dir restored
        """);
    assertCounts("restored");
    awaitPage("second edition");
    assertImageRuns();
    assertThat(runPipeline()).contains("count: 5 reused", "total: 1 reused");
    assertThat(privateFiles()).isEmpty();
    // The test does not control how full the machine's disk is. The schedule's program has the
    // files of 'tick' in its state folder on the worker.
    run("mycelium config set problems.ignore disk-low,backup-incomplete:state/books");
    eventually(() -> run("mycelium status --strict"));
  }

  private void verifyLog() throws IOException, InterruptedException {
    assertThat(fact("audit verify", "intact")).isEqualTo("true");
    run("mycelium audit export log.export");
    assertThat(fact("audit verify log.export", "intact")).isEqualTo("true");
    assertThat(run("mycelium audit why task first --file log.export")).contains("succeeded");
  }

  /** Compares the total with that of {@code wc}, and returns what the command has printed. */
  private String runPipeline() throws IOException, InterruptedException {
    String printed =
        run("rm -rf total; mycelium pipelines run stats.yaml --file texts --output-dir total");
    assertThat(temp.resolve("total/stdout")).hasContent(run("cat texts/* | wc -w"));
    return printed;
  }

  private void assertCounts(String folder) throws IOException, InterruptedException {
    assertThat(run("cat " + folder + "/*/stdout"))
        .hasLineCount(5)
        .isEqualTo(run("for text in texts/*; do wc -w <$text; done"));
  }

  private void assertImageRuns() throws IOException, InterruptedException {
    run("mycelium wait node worker-1 --for state=up");
    assertThat(fact("run site greet --on worker-1", "result")).isEqualTo("Hello, Ada");
  }

  private void awaitPage(String text) {
    eventually(() -> assertThat(run("curl -fsS -m 10 http://$ADDRESS:$WEB_PORT/")).isEqualTo(text));
  }

  /** The paths of the files that hold the input or the output of the erasable task. */
  private String privateFiles() throws IOException, InterruptedException {
    return run("grep -rlsiF a-private-note fleet worker backups || true");
  }

  private String fact(String command, String name) throws IOException, InterruptedException {
    run("mycelium " + command + " -o json >answer.json");
    return new ObjectMapper()
        .readTree(temp.resolve("answer.json").toFile())
        .findPath(name)
        .asText();
  }

  private String run(String commands) throws IOException, InterruptedException {
    return shell.done(List.of("bash", "-c", FUNCTIONS + commands));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Program.LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(assertion);
  }
}
