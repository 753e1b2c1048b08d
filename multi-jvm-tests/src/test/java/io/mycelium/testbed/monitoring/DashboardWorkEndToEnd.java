package io.mycelium.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.Browser;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The work of an operator and an auditor in Chromium, through the command's proxy. */
@Tag("dashboard")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DashboardWorkEndToEnd {
  private static final Pattern LINK = Pattern.compile("http://\\S+#login=[\\w-]{43}");
  private static final String TOOL =
      """
      component: tool
      memory: 64 MiB
      operations:
        greet: {command: [sh, -c, 'echo Hello $MYCELIUM_INPUT_NAME']}
        hash: {command: [sh, -c, 'cd $MYCELIUM_INPUTS; sha256sum * >$MYCELIUM_OUTPUTS/sums; cat $MYCELIUM_OUTPUTS/sums']}
        tree: {command: [bash, -c, 'cd $MYCELIUM_INPUTS; find . -type f | LC_ALL=C sort; cat data/deep/*']}
        large: {command: [seq, '20000']}
        wait: {command: [sleep, 1d]}
        check:
          command:
            - sh
            - -c
            - test $MYCELIUM_INPUT_LINE = a || test $MYCELIUM_ATTEMPT -gt 1 || { echo bad line >&2; exit 3; }
        binary: {command: [printf, '\\377\\376']}
        fail: {command: [sh, -c, 'exit 3']}
        talk: {command: [sh, -c, 'seq 300 >&2; for i in $(seq 301 9999); do echo $i >&2; sleep 0.1; done']}
      """;

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  private static @Nullable Browser started;
  private static @Nullable Process proxy;

  private final Fleet fleet = FLEET.fleet();
  private final Browser browser = Optional.ofNullable(started).orElseThrow();
  private final Path downloads = fleet.work().resolve("downloads");

  @BeforeAll
  static void start() throws IOException {
    Fleet fleet = FLEET.fleet();
    for (String name : List.of("tool", "other")) {
      Path folder = Files.createDirectories(fleet.work().resolve(name));
      Files.writeString(folder.resolve("component.yaml"), TOOL.replace("tool", name));
      fleet.verbs().done("publish", folder.toString());
    }
    Path output = fleet.work().resolve("proxy.txt");
    proxy = fleet.verbs().start(output, "dashboard", "--no-open", "--proxy");
    Browser browser = Browser.start(fleet.work().resolve("browser"));
    started = browser;
    browser.devTools(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", fleet.work().resolve("downloads").toString()));
    browser.open(Waiting.awaitPresent("a link", Waiting.LIMIT, () -> link(TextFiles.read(output))));
    browser.await("main", "1 of 1");
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(started).ifPresent(Browser::close);
    Optional.ofNullable(proxy).ifPresent(Process::destroy);
  }

  @AfterEach
  void checkTheConsole() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  @Order(1)
  void submit_takesArgumentsAndFiles_andSaysIfTheTaskExists() throws Exception {
    show("submit?component=nosuch", "main", "There is no component 'nosuch'");
    assertThat(value("component")).isEmpty();
    show("submit?component=tool&operation=gret", "form", "greet");
    assertThat(value("operation")).isEmpty();

    submit("greet", "name=Ada", "hello");
    browser.await(".result", "Hello Ada");
    submit("greet", "name=Ada", "hello");
    browser.await(".toast", "exists already", "another id");
    submit("greet", "v=3.10", "version");
    browser.await(".toast", "or v:=\"3.10\" for a string");
    submit("greet", "n=1\nN=2", "shared");
    browser.await(".toast", "write the input as JSON");
    submit("greet", "name Ada", "typo");
    browser.await(".toast", "neither lines such as name=Ada nor JSON");
    show("tasks", "h1", "Tasks");
    assertThat(browser.text(".toasts")).isEmpty();

    byte[] content = new byte[2_500_000];
    new SplittableRandom(1).nextBytes(content);
    Path large = Files.write(fleet.work().resolve("grüße 1.bin"), content);
    Path empty = Files.createFile(fleet.work().resolve("empty"));
    show("submit?component=tool&operation=hash", "form", "Files");
    browser.type("//input[@name='files']", large + "\n" + empty);
    look("submit");
    browser.type("//input[@name='task']", "sums\n");
    browser.await(
        ".result",
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content)),
        "empty");
  }

  @Test
  @Order(1)
  void submit_takesFolders_withProgress() throws IOException {
    write("data/a.txt", "x".repeat(1_500_000));
    write("data/deep/<b> ü.txt", "deep content");
    write("data/.mycelium-fetched", "");
    write("data/node_modules/test.env", "public");
    Path linked = write("more/a.txt", "more");
    Files.createSymbolicLink(fleet.work().resolve("data/link"), linked);
    chooseFolders("data", "more");
    browser.await("form", "Chosen: data, more", "may leave out symbolic links");
    browser.type("//input[@name='files']", write(".env", "chosen by name").toString());
    limitUpload(100_000);
    browser.type("//input[@name='task']", "tree\n");

    browser.await("form [role=status]", " of 5 files", " of 1.4 MiB");
    Screenshots.take(browser, "work-upload", "form");
    limitUpload(-1);
    browser.await(".result", "deep content");
    assertThat(browser.text("pre.result").lines())
        .containsExactly(
            "./.env",
            "./data/a.txt",
            "./data/deep/<b> ü.txt",
            "./data/node_modules/test.env",
            "./more/a.txt",
            "deep content");
  }

  @Test
  @Order(1)
  void submit_ofAFolderWithSecretsOrIgnoreRules_sendsNothing() throws IOException {
    write("project/a.txt", "harmless");
    write("project/.env", "KEY=1");
    write("project/sub/id", "-----BEGIN " + "PRIVATE KEY-----\n" + "A".repeat(64));
    write("project/.npmrc", "_authToken=abc");
    write("ruled/sub/.myceliumignore", "/private.txt");
    write("ruled/sub/private.txt", "private");
    browser.script("performance.clearResourceTimings()");

    chooseFolders("project");
    browser.click("//button[.='Submit']");
    browser.await(".toast", "look like secrets", "project/.env", "project/sub/id", ".npmrc");
    assertThat(browser.text(".toast")).doesNotContain("a.txt");
    chooseFolders("ruled");
    browser.click("//button[.='Submit']");
    browser.await(".toast", "ruled/sub/.myceliumignore", "mycelium run --file");

    String requests = "return performance.getEntriesByType('resource').map(is => is.name).join()";
    assertThat(browser.script(requests).asText()).contains("/input").doesNotContain("/v1/files");
  }

  @Test
  @Order(2)
  void resultAndProof_areDownloaded() throws IOException {
    show("tasks/sums", "h1", "succeeded");
    look("task");
    Path proof = download("Download proof", "sums.proof.json");
    assertThat(proof).content().contains("payloadType", "signatures");

    submit("binary", "", "bytes");
    browser.await("main", "2 bytes that are not text");
    assertThat(download("Download", "bytes.result")).hasBinaryContent(new byte[] {-1, -2});
    submit("large", "", "long");
    browser.await("main", "The result is the output file stdout");
  }

  @Test
  @Order(3)
  void item_ofAGroup_hasItsLog_andItsRetryCountsForItsJob() throws IOException {
    String lines = write("lines", "a\nb\nc\n").toString();
    fleet
        .verbs()
        .refused("run", "other", "check", "--each-line", lines, "--job", "both", "--batch", "50");

    show("tasks?component=other&state=failed", "tbody", "job.both.2", "job.both.3");
    browser.await(".tabs", "All\n3\n", "Failed\n2\n");
    show("jobs?state=cancelled", "main", "No job matches");
    show("jobs/both", "main", "1 of 3 succeeded, 2 failed", "Retry job");
    browser.click("//a[.='job.both.2']");
    browser.await(".log", "bad line");
    browser.await("main", "Part of", "job both");
    browser.await("main dl", "Item\nline-2");

    browser.click("//button[.='Retry']");
    browser.await(".toast", "runs again");
    browser.await("h1", "succeeded");
    browser.click("//dd/a[.='both']");
    browser.await("main", "2 of 3 succeeded, 1 failed");
    assertThat(fleet.verbs().refused("job", "status", "both", "--wait"))
        .contains("2 of 3 succeeded");
  }

  @Test
  @Order(4)
  void schedule_whoseRunWaits_saysWhy() throws IOException {
    run("schedule add yearly --cron @yearly --component tool --operation greet --where rack=none");
    run("schedule trigger yearly");

    show("jobs", "section tbody", "waiting", "yearly.manual-1");
    browser.click("//a[.='yearly']");
    browser.await("section tbody", "waiting", "rack");
    look("schedule");
    browser.click("//a[.='yearly.manual-1']");
    browser.await("main", "Part of", "schedule yearly");
  }

  @Test
  @Order(5)
  void events_areFiltered_andDownloaded() throws IOException {
    show("events?search=HELLO&type=task.sub", "tbody", "task.submitted", "hello");
    assertThat(browser.text("tbody summary")).isEqualTo("task.submitted");
    assertThat(Files.readAllLines(download("Download CSV", "events.csv")))
        .satisfiesExactly(
            head -> assertThat(head).startsWith("index,at,entity"),
            row -> assertThat(row).contains("Task|hello", "task.submitted"));
    assertThat(Files.readAllLines(download("Download JSON lines", "events.jsonl"))).hasSize(1);
    fleet
        .verbs()
        .done("audit", "verify", download("Signed export of all", "audit.export").toString());

    show("events?search=node-1&type=task.placed", "tbody", "job.both.1", "hello");
    look("events");
    show("events?search=%22node-1%22&type=task.placed", "main", "No event matches");
    show("events?type=task.placed&since=-1h&cursor=1000000000000000", "tbody", "hello");
    show("events?until=2020-01-01T00:00:00Z", "main", "No event matches");
    show("events", "tbody", "yearly");
    browser.click("//a[.='Older']");
    browser.await(".pager", "Newest");
  }

  @Test
  @Order(6)
  void audit_refusesATimeOutsideTheLog_andShowsTheWholeRoot() {
    show("audit", ".slider", "now");
    for (String time : List.of("2999-01-01T00:00", "2001-01-01T00:00")) {
      String refusal =
          """
          const field = document.querySelector('[aria-label="Go to a time"]');
          field.value = arguments[0];
          field.dispatchEvent(new Event('change'));
          return field.validationMessage
          """;
      assertThat(browser.script(refusal, time).asText()).contains("The log runs from");
    }
    show("audit?component=other", "tbody", "job.both.1");
    assertThat(browser.text(".tabs .count")).isEmpty();
    browser.click("//button[.='Verify now']");
    browser.await(".verification", "intact", "verified");
    assertThat(browser.text(".verification")).containsPattern("Root: [0-9a-f]{64}");
  }

  @Test
  @Order(7)
  void runningLog_standsStill_whileItIsRead() {
    submit("talk", "", "talker");
    browser.await(".log", "305");
    browser.script("document.querySelector('.log').scrollTop = -500");
    browser.await(".attempt-log", "Scroll to the end");
    String read = browser.text(".log");
    String later = Integer.toString(Integer.parseInt(read.replaceFirst("(?s).*\\s", "")) + 30);

    Waiting.awaitTrue(
        "later lines", Waiting.LIMIT, () -> run("task logs talker --tail 100").contains(later));
    assertThat(browser.text(".log")).isEqualTo(read);

    browser.script("document.querySelector('.log').scrollTop = 0");
    browser.await(".log", later);
    run("task cancel talker");
  }

  @Test
  @Order(8)
  void demotion_withoutASuccessor_saysSo() {
    show("nodes/node-1", "header.page", "Demote");
    browser.await("main", "Witness");
    browser.click("//button[.='Demote']");
    browser.await("dialog", "to take over", "can hold back new releases");
    browser.click("//button[.='Back']");
  }

  @Test
  @Order(9)
  void component_showsItsLife_toTheEndOfItsRetention() throws IOException {
    show("components/tool", ".lives", "node-1");
    for (int count = 1; count <= 3; count++) {
      run("task submit --component tool --operation talk --id user-" + count);
      browser.await(".lives", "Leases, up to " + count);
    }
    run("config set instance.idle-grace 2s");
    List.of("user-1", "user-2", "user-3").forEach(task -> run("task cancel " + task));

    browser.await(".lives", "The retention of the files of 0.1.0 ends in");
    assertThat(
            browser
                .script(
                    "return [...document.querySelectorAll('.life span')].map(each => each.title).join()")
                .asText())
        .contains("0.1.0 cached", "0.1.0 loaded", "0.1.0 unloading", "3 leases");
    Waiting.awaitTrue(
        "the table's unload", Waiting.LIMIT, () -> !browser.text("tbody").contains("active"));
    look("component");
  }

  @Test
  @Order(10)
  void job_inGroups_countsItemsAgainstItsLimit_andOnceCancelledIsRetriedAsAWhole()
      throws IOException {
    Path lines = write("waits", "1\n2\n3\n4\n5\n");
    run("run tool wait --job waits --batch 50 --parallel 2 --detach --each-line " + lines);
    show("jobs/waits", ".facts", "2 of at most 2");
    run("job cancel waits");
    browser.await("header.page", "cancelled");

    show("tasks/job.waits.1", "header.page", "cancelled", "Retry in its job");
    assertThat(browser.text("header.page button")).doesNotContain("Retry");
    look("cancelled-item");
    browser.click("//a[.='Retry in its job']");
    browser.await("header.page", "Retry job");
  }

  @Test
  @Order(10)
  void retriedTask_lastsFromItsRetry() throws IOException {
    show("tasks/job.both.3", "h1", "failed");
    browser.click("//button[.='Retry']");
    browser.await("h1", "succeeded");

    show("tasks?search=job.both.3", "tbody", "succeeded", "since its retry");
    JsonNode task = fleet.anyReady().api().get("/v1/tasks?search=job.both.3").body();
    Duration took =
        Duration.between(
            Instant.parse(task.at("/items/0/facts/retried").asText()),
            Instant.parse(task.at("/items/0/facts/ended").asText()));
    String format = "return import('./format.js').then(is => is.duration(arguments[0]))";
    assertThat(browser.text("td[data-title=Duration]"))
        .startsWith(browser.script(format, took.toMillis()).asText());
    show("tasks?component=other", "tbody", "job.both.1");
    Screenshots.take(browser, "work-retried", ".tabs");
  }

  @Test
  @Order(11)
  void limitedLogin_isToldSo_andALaterLoginReturnsToItsView() throws IOException {
    String token = run("token create lena --role operator --components tool").strip();
    browser.open(link(run("dashboard --no-open")).orElseThrow());
    browser.click("//button[.='Log out']");
    browser.type("//input[@name='token']", token + "\n");
    browser.await("main", "limited to the components tool");
    show("nodes/node-1", "h1", "node-1");
    assertThat(browser.text("header.page")).doesNotContain("Drain");
    look("limited");
    show("tasks/hello", "h1", "succeeded");

    run("token revoke lena");
    browser.await("h1", "Log in");
    browser.open("about:blank");
    browser.open(link(run("dashboard --no-open")).orElseThrow());
    browser.await("h1", "hello");
  }

  private String run(String command) {
    return fleet.verbs().done(command.split(" "));
  }

  private void submit(String operation, String input, String id) {
    show("fleet", "h1", "Fleet");
    show("submit?component=tool&operation=" + operation, "form", "Operation");
    browser.type("//textarea", input);
    browser.type("//input[@name='task']", id + "\n");
  }

  private Path write(String name, String content) throws IOException {
    Path file = fleet.work().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, content);
  }

  private void chooseFolders(String... names) {
    show("fleet", "h1", "Fleet");
    show("submit?component=tool&operation=tree", "form", "Folders");
    for (int index = 0; index < names.length; index++) {
      browser.type(
          "(//input[@name='folder'])[%d]".formatted(index + 1),
          fleet.work().resolve(names[index]).toString());
      browser.await("label:has([name=folder]) .note", names[index]);
    }
  }

  private void limitUpload(int bytesPerSecond) {
    browser.devTools("Network.enable", Map.of());
    browser.devTools(
        "Network.emulateNetworkConditions",
        Map.of(
            "offline",
            false,
            "latency",
            0,
            "downloadThroughput",
            -1,
            "uploadThroughput",
            bytesPerSecond));
  }

  private String value(String field) {
    return browser.script("return document.forms[0].elements[arguments[0]].value", field).asText();
  }

  private Path download(String label, String name) {
    browser.click("//button[.='%s']".formatted(label));
    Path file = downloads.resolve(name);
    Waiting.awaitTrue(name, Waiting.LIMIT, () -> Files.exists(file));
    return file;
  }

  private void show(String view, String selector, String... texts) {
    browser.script(
        "location.hash = arguments[0]; return new Promise(done => setTimeout(done, 50))",
        "#/" + view);
    browser.await(selector, texts);
  }

  private void look(String name) throws IOException {
    Screenshots.take(browser, "work-" + name);
  }

  private static Optional<String> link(String output) {
    return LINK.matcher(output).results().findFirst().map(MatchResult::group);
  }
}
