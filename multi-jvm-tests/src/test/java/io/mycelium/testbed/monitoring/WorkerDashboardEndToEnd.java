package io.mycelium.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Browser;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dashboard of a founder and a worker that run programs, jobs and steps, in Chromium. */
@Tag("dashboard")
final class WorkerDashboardEndToEnd {
  private static final Pattern LINK = Pattern.compile("http://\\S+#login=[\\w-]{43}");
  private static final String PROGRAM =
      """
      component: tool
      memory: 64 MiB
      operations:
        hold: {command: [sh, -c, 'text=$(seq 1500000); sleep 1d; echo "$text"']}
        grow: {command: [bash, -c, '{ head -c 100M /dev/zero; sleep 60; } | tail']}
        check:
          command:
            - sh
            - -c
            - grep -q mended "$MYCELIUM_SETTINGS" && exec sleep 1d; echo $(seq 80) ends $MYCELIUM_INPUT_LINE >&2; exit 3
      """;
  private static final String BOOKS =
      """
      component: books
      memory: 16 MiB
      operations:
        split: {command: [sh, -c, 'cd $MYCELIUM_OUTPUTS; touch $(seq 1001) a.txt "<b>.txt"']}
        count: {command: [bash, -c, 'if ls $MYCELIUM_INPUTS | grep "<b>" >&2; then exit 3; fi']}
      """;
  private static final String PIPELINE =
      """
      steps:
        split: {run: books/split}
        count: {run: books/count, each: split/*.txt, parallel: 2, options: {retries: 0}}
        total: {run: books/count, files: [count, split/a.txt]}
        report: {run: books/count, files: total}
      """;

  @AutoClose private final WorkerFleet fleet = new WorkerFleet();
  @AutoClose private final Browser browser = Browser.start(fleet.work().resolve("browser"));

  WorkerDashboardEndToEnd() throws IOException {}

  private String run(String command) {
    return fleet.verbs().done(command.split(" "));
  }

  private void logIn() {
    browser.open(
        LINK.matcher(run("dashboard --no-open")).results().findAny().orElseThrow().group());
  }

  private void show(String view, String selector, String... texts) throws IOException {
    browser.script("location.hash = arguments[0]", "#/" + view);
    browser.await(selector, texts);
    Path folder = Files.createDirectories(Path.of("target", "screenshots"));
    browser.screenshot(folder.resolve("worker-%s.png".formatted(view.replaceAll("\\W", "-"))));
  }

  private void confirm(String label) {
    browser.click("//button[.='%s']".formatted(label));
    browser.click("//dialog//button[.='%s']".formatted(label));
  }

  @Test
  void pages_showWorkersProgramsProblemsAndReasons_andRetryAndCancelAJob() throws IOException {
    run("up --detach --advertise " + fleet.address());
    String worker = fleet.join("worker").name();
    Path folder = Files.createDirectories(fleet.work().resolve("tool"));
    Files.writeString(folder.resolve("component.yaml"), PROGRAM);
    fleet.verbs().done("publish", folder.toString());
    run("task submit --component tool --operation hold --on " + worker);
    Path lines =
        Files.write(
            folder.resolve("lines"),
            IntStream.rangeClosed(1, 12).mapToObj("<b>%d</b>"::formatted).toList());
    fleet.verbs().refused("run", "tool", "check", "--each-line", "" + lines, "--job", "checks");
    logIn();

    browser.await("[data-node=%s]".formatted(worker), "Worker", "Programs");
    show("fleet", "main", "1 worker", "MiB by programs");
    show("fleet", ".problems", "job/checks", "job retry");
    show("nodes/" + worker, "main", "Worker in zone", "MiB by programs");
    assertThat(browser.text("main button")).contains("Drain").doesNotContain("Promote");

    run("task submit --component tool --operation grow --id grow --on " + worker);
    show("tasks/grow", "main", "memory-limit");
    browser.await(".used", "Duration", "Peak memory", "MiB");
    assertThat(run("describe task grow"))
        .containsPattern("peak memory (6[4-9]|[7-9]\\d|1\\d\\d)\\.\\d MiB");
    assertThat(run("describe job checks")).contains("ended items: 12", "duration median");

    show("jobs/checks", "tbody", "79 80 ends <b>1</b>");
    for (int item = 1; item <= 12; item++) {
      browser.script(
          "document.querySelectorAll('tbody tr')[arguments[0]].scrollIntoView()", item - 1);
      browser.await("tbody", "79 80 ends <b>%d</b>".formatted(item));
    }
    browser.await(".used", "checks", "12", "median", "maximum");
    run("config set tool:state mended");
    confirm("Retry job");
    browser.await("header.page", "running");
    confirm("Cancel job");
    browser.await("header.page", "cancelled");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void run_isDrawnAsAGraph_whoseStepsLeadToTasksLogsAndListsOfFiles() throws IOException {
    run("up --detach --advertise " + fleet.address());
    Path folder = Files.createDirectories(fleet.work().resolve("books"));
    Files.writeString(folder.resolve("component.yaml"), BOOKS);
    fleet.verbs().done("publish", folder.toString());
    fleet.verbs().done("release", "install-bundled", "pipelines", "--home", "" + Internals.home());
    logIn();
    Path file = Files.writeString(folder.resolve("stats.yaml"), PIPELINE);
    String started = fleet.verbs().done("pipelines", "run", file.toString(), "--detach");
    String page = "tasks/" + started.replaceFirst("(?s).*pipelines follow (\\S+).*", "$1");

    show(page, "[data-step=count]", "1 failed, 1 ran of 2 items");
    browser.await("[data-step=total]", "stopped");
    browser.await(".time-line", "split", "count", "a.txt", "<b>.txt");
    Screenshots.take(browser, "worker-time-line", ".graph");
    String overflow =
        "const is = document.querySelector('.graph'); return is.scrollWidth - is.clientWidth";
    assertThat(browser.script(overflow).asInt()).as("the hidden width of four steps").isZero();
    browser.await(".used", "count", "median", "maximum");
    assertThat(
            browser
                .script(
                    "return [...document.querySelectorAll('.time-line a')].map(a => a.title).join()")
                .asText())
        .contains("<b>.txt: failed", "a.txt: ran");
    assertThat(
            browser
                .script("return document.querySelector('pre.pipeline').textContent")
                .asText()
                .strip())
        .isEqualTo(PIPELINE.strip());
    browser.type("//button[@data-step='count']", "\n");
    browser.await(".step-items tbody", "<b>.txt", "failed");
    assertThat(browser.text(".step-items tbody")).doesNotContain("a.txt");
    browser.click("//a[.='Log']");
    browser.await(".log", "<b>.txt");
    browser.await(".used", "Duration");
    show(page + "?step=split", ".step-items tbody", "ran");
    browser.click("//tbody//a");
    browser.click("//tr[td='List 2 of files']//button");
    browser.await("tbody", "List 1 of files", "<b>.txt");

    Files.writeString(
        file,
        "# <b>long</b>\n".repeat(400)
            + "steps: {split: {run: books/split}, many: {run: books/count, each: split/99*}}\n");
    started = fleet.verbs().done("pipelines", "run", file.toString(), "--detach");
    String second = started.replaceFirst("(?s).*pipelines follow (\\S+).*", "$1");
    show("tasks/" + second, "pre.pipeline", "# <b>long</b>", "books/split");
    browser.await(".used", "1 reused", "Reused items count with the figures");
    browser.await("h1", "succeeded");
    browser.await(".used tr:last-child td:nth-child(2)", "11");
    assertThat(browser.text(".span:not(.dense) .name")).as("the longest of many").matches("99\\d?");
    Screenshots.take(browser, "worker-reused", ".graph");
    assertThat(run("describe task " + second)).contains("reused items: 1");

    Path lines = Files.writeString(folder.resolve("lines"), "one\n");
    fleet
        .verbs()
        .done("run", "books", "count", "--each-line", "" + lines, "--job=parts", "--reuse");
    run("task submit --component books --operation count --after-job parts --id merge");
    show("tasks/merge", "main", "After job");
    assertThat(browser.text("h2")).doesNotContain("Steps");
    browser.click("//a[.='parts']");
    browser.await("main", "0 of 1 item", "Reuse does not compare");
    browser.click("//tbody//a");
    browser.await("h1", "step.", "succeeded");
    assertThat(browser.errors()).isEmpty();
  }
}
