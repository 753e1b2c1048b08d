package io.mycelium.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.Browser;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.IdleService;
import io.mycelium.testbed.support.LoginProvider;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.TextFiles;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import io.mycelium.testbed.support.WrittenComponent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The dashboard in Chromium. The tests build on each other, and leave screenshots in target. */
@Tag("dashboard")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DashboardEndToEnd {
  private static final Pattern LINK = Pattern.compile("http://\\S+#login=[\\w-]{43}");
  private static final String MARKUP = "<img src=x onerror=document.title='hacked'>";
  private static final String LAST_ATTEMPT = ".attempt:has(+ .axis)";
  private static final String HOME_KEY = "\uE011";
  private static final String END_KEY = "\uE010";
  private static final String GREETER =
      """
      package demo;
      import io.mycelium.api.*;
      public final class Main implements Component {
        public void start(ComponentContext c) {}
        public byte[] run(TaskContext t) throws Exception {
          String input = new String(t.input());
          if (t.operation().equals("fail")) throw new IllegalStateException("no greeting: " + input);
          for (int i = 1; t.operation().equals("serve"); i++) {
            t.log("greeting " + i + " for " + input);
            t.progress(0.4, "serving");
            if (t.awaitCancelled(java.time.Duration.ofSeconds(1))) break;
          }
          return t.input();
        }
      }
      """;

  @AutoClose private static final LoginProvider PROVIDER = new LoginProvider();

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          PROVIDER
              .trustedBy(FleetPlan.aFleet())
              .withNodes(4)
              .withSetting("mycelium.zone", "north")
              .withSetting("mycelium.nodes.node-4.zone", "south")
              .withSetting("mycelium.api.host", "localhost")
              .withSetting("mycelium.api.port", "0")
              .withSetting("mycelium.instance.idle-grace", "10m")
              .withSetting("mycelium.promotion.replace-after", "10m")
              .withSetting("mycelium.promotion.settle", "1h")
              .publishing("network-services", "1h")
              .publishing("storage-management", "1h")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h"));

  private static @Nullable Browser started;
  private static String beforeTheLoss = "";

  private final Fleet fleet = FLEET.fleet();
  private final List<Process> proxies = new ArrayList<>();
  private final Verbs verbs = fleet.verbs();
  private final Browser browser = Optional.ofNullable(started).orElseThrow();

  @BeforeAll
  static void start() throws IOException {
    publishGreeter("1.0.0");
    FLEET.fleet().verbs().done("release", "policy", "greeter", "manual");
    started = Browser.start(FLEET.fleet().work().resolve("browser"));
  }

  private static void publishGreeter(String version) throws IOException {
    Fleet fleet = FLEET.fleet();
    WrittenComponent greeter = new WrittenComponent("greeter", version, GREETER, "", "", "");
    Path prepared = greeter.prepare(fleet.projectHome(), fleet.work());
    Path file = prepared.resolve("declaration.json");
    ObjectNode declaration = (ObjectNode) TestJson.parse(Files.readString(file));
    ObjectNode operations = declaration.putObject("operations");
    List.of("echo", "fail", "greet", "serve").forEach(name -> operations.put(name, "Greets."));
    Files.writeString(file, TestJson.write(declaration));
    greeter.publish(fleet, prepared);
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(started).ifPresent(Browser::close);
  }

  /** The console also reports whatever the content security policy has blocked. */
  @AfterEach
  void endProxies_andCheckTheConsole() {
    proxies.forEach(Process::destroy);
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  @Order(1)
  void link_logsInOnce_andLeavesNoSecretInTheAddressOrForScripts() throws Exception {
    Path opened = fleet.work().resolve("opened");
    Shell.program(fleet.work().resolve("browser.sh"), "echo \"$1\" >" + opened);
    String output =
        runPage(
            "export BROWSER=%1$s/browser.sh MYCELIUM_CONFIG=%1$s/config".formatted(fleet.work()));
    Waiting.awaitTrue(
        "the start of a browser", Waiting.LIMIT, () -> TextFiles.read(opened).endsWith("\n"));
    assertThat(TextFiles.read(opened)).startsWith("file:").doesNotContain("login");

    browser.open(TextFiles.read(opened).strip());
    browser.await("main", "4 of 4", "Zone north", "Zone south", "node-4", "Rhizomorph");
    assertThat(browser.script("return location.hash + document.cookie").asText())
        .isEqualTo("#/fleet");
    JsonNode cookie = browser.devTools("Storage.getCookies", Map.of()).at("/cookies/0");
    assertThat(cookie.path("httpOnly").asBoolean()).isTrue();
    assertThat(cookie.path("sameSite").asText()).isEqualTo("Strict");
    assertThat(status("GET", "/components/greeter/page")).isEqualTo(401);
    for (String view : List.of("tasks", "jobs", "transfers", "machines", "volumes")) {
      show(view, ".empty", "No ");
    }

    click("Log out");
    browser.await("h1", "Log in");
    browser.open(link(output).orElseThrow());
    browser.await(".toast", "has been used");
    browser.await("h1", "Log in");
  }

  private String runPage(String environment) throws Exception {
    Path programs = Files.createDirectories(fleet.work().resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(verbs)));
    Path page = fleet.projectHome().resolve("docs/operating/dashboard.md");
    Block first = Tutorial.read(page).blocks().getFirst();
    Shell.Ended ended =
        new Shell(fleet.work(), programs, fleet.work()).run(environment + "\n" + first.text());
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }

  @Test
  @Order(2)
  void submit_withMarkup_showsItAsText_inResultAndReason() {
    logIn("node-2");
    submit("hello", "echo");
    browser.await("h1", "succeeded");
    browser.await(".result", MARKUP);
    submit("broken", "fail");
    browser.await("main", "no greeting: \"" + MARKUP);
    show("tasks", "tbody", "hello", "broken", "no greeting: \"<img");
    assertThat(browser.script("return document.querySelectorAll('main img').length").asInt())
        .isZero();

    browser.type("//input[@id='search']", "ELL");
    awaitRows("hello");
    show("tasks?state=failed", "h1", "Tasks");
    awaitRows("broken");
    show("tasks/nobody", "main", "Not found");
    show("keys", "main", "Keys", "Signs", "root");
  }

  @Test
  @Order(3)
  void task_onAKilledNode_moves_andTheProxyChangesToAnotherNode() throws Exception {
    logInThroughProxy("--proxy");
    show("nodes/node-2", "h1", "node-2");
    confirm("Drain");
    browser.await("h1", "drained");
    List.of("node-1", "node-3", "node-4").forEach(node -> verbs.done("node", "drain", node));
    submit("web", "serve");
    browser.await("main", "Why it waits", "Why not there", "node-4");
    verbs.done("node", "resume", "node-1");
    browser.await(".log", "greeting 2 for \"" + MARKUP);
    // A node that has just been drained may have refused an attempt, so numbers are not checked.
    browser.await(LAST_ATTEMPT, "on node-1", "running");
    show("nodes/node-2", "h1", "drained");
    click("Resume");
    browser.await(".toast", "takes tasks again");
    show("tasks/web", "h1", "running");
    beforeTheLoss = InstantSource.system().instant().toString();

    fleet.node("node-1").hold().kill();
    browser.await(LAST_ATTEMPT, "on node-2", "running");
    browser.await(".attempt:has(.badge.bad)", "on node-1", "lost");
    show("fleet", "[data-node=node-1]", "lost");
    browser.await("[data-node=node-2]", "greeter");

    browser.click("//a[.='node-1']");
    browser.await("section:last-child tbody", "web", "node-2", "earlier on node-1");
    Screenshots.take(browser, "lost-node");
    confirm("Drain");
    click("Resume");
    browser.await(".toast", "takes tasks when it returns");
    browser.click("//h2//a[.='All']");
    browser.await("h1", "Tasks");
    browser.await("tbody", "web", "earlier on node-1");
    browser.await(".tabs", "Running\n0\n");
    browser.await("main", "1 task has left node-1");
    Screenshots.take(browser, "tasks-of-lost-node", ".tabs");
    assertThat(verbs.done("get", "tasks", "--on", "node-1", "--node", "node-2")).contains("web");
  }

  @Test
  @Order(4)
  void slider_showsTheFleetAsItWas_andWhy() {
    logIn("node-2");
    show("audit?search=web&at=" + beforeTheLoss, "[data-node=node-1]", "greeter");
    browser.await("tbody", "running", "node-1");
    browser.click("//button[@class='loss']");
    browser.await("[data-node=node-1]", "lost");
    browser.type("//input[@id='time']", HOME_KEY);
    browser.await("main", "No task matches");
    browser.type("//input[@id='time']", END_KEY);
    browser.await("tbody", "running", "node-2");

    click("Verify now");
    browser.await(".verification", "intact", "verified");
    browser.click("//tbody//a[.='Why?']");
    browser.await(".steps", "submitted task web", "declared node-1 (incarnation 1) lost");
    show("nodes/node-2", "h1", "node-2");
    browser.click("//header//a[.='Why?']");
    browser.await(".steps", "node-2 was drained by 'operator'", "node-2 was resumed by 'operator'");
    show("components/greeter", "h1", "greeter");
    browser.click("//tr[td[1]='node-2']//a[.='Why?']");
    browser.await(".steps", "granted the lease of task web");
  }

  @Test
  @Order(5)
  void views_showTheFleet_inLightDarkAndNarrow() throws IOException {
    for (FleetNode node : fleet.nodes()) {
      fleet.tasks().run(TaskOrder.coordination("monitor.sample").on(node).withId("probe-" + node));
    }
    verbs.done("run", "storage-management", "create", "name=data", "size=64MiB", "--on", "node-3");
    fleet
        .tasks()
        .submit(
            TaskOrder.ofKind("host-virtual-machine", "host")
                .withId("vm.db.1")
                .withOption("zone", "east"));
    publishGreeter("1.1.0");
    Waiting.awaitTrue(
        "the start of the rollout",
        Waiting.LIMIT,
        () -> verbs.run("rollout", "start", "greeter", "1.1.0", "--canary", "node-3").code() == 0);
    logIn("node-2");

    look("fleet", "network-services", "Reserved", "MiB");
    look("nodes/node-2", "Memory used", "greeter", "probe-node-2");
    look("components", "vm-manager", "4 nodes", "1.0.0 → 1.1.0");
    look("components/greeter", "Canaries proven", "published", "web");
    look("transfers", "network-services", "trusted source", " peer");
    look("tasks", "probe-node-4", "web");
    look("tasks/web", "on node-2", "greeting");
    look("tasks/vm.db.1", "Why it waits");
    look("submit?component=network-services", "monitor.sample");
    look("machines", "db", "waiting");
    look("volumes", "data", "healthy", "64 MiB", "node-3");
    showsTheTableOfAThirdParty();
    look("audit?at=" + beforeTheLoss, "Zone north", "intact");
    look("why/tasks/web", "was placed on node-2");
  }

  private void showsTheTableOfAThirdParty() throws IOException {
    new WrittenComponent("hello", "1.0.0", "", "", "", "")
        .publish(fleet, fleet.projectHome().resolve("components/template/target/bundle"));
    verbs.done("hello", "greet", "<i>Ada</i>");
    look("tables/hello/greetings", "Greetings", "Person", "<i>Ada</i>");
    browser.await("nav", "Greetings");
  }

  private void look(String view, String... texts) throws IOException {
    show(view, "main", texts);
    Screenshots.take(browser, view.replaceFirst("\\?.*", "").replace('/', '-'));
  }

  @Test
  @Order(6)
  void viewer_seesEverything_isRefusedChanges_andIsLoggedOutByARevocation() {
    String token = verbs.done("token", "create", "vic", "--role", "viewer").strip();
    click("Log out");
    show("tasks/web", "h1", "Log in");
    browser.type("//input[@name='token']", token + "\n");
    browser.await("aside", "vic");
    browser.await("h1", "web", "running");
    assertThat(browser.text("main button")).doesNotContain("Cancel");
    assertThat(status("POST", "/v1/tasks/web/cancel")).isEqualTo(403);
    assertThat(browser.script("return JSON.stringify(localStorage)").asText())
        .doesNotContain(token);
    show("submit", "main", "needs the role operator");
    show("machines", "tbody", "db");
    show("volumes", "tbody", "data");

    verbs.done("token", "revoke", "vic");
    browser.await("h1", "Log in");
  }

  @Test
  @Order(7)
  void operator_throughTheProxyOfATlsPort_cancelsAbortsAndPromotes() throws Exception {
    JsonNode node = fleet.node("node-2").api().get("/v1/nodes/node-2").body();
    logInThroughProxy("--url", node.at("/facts/address").asText());
    show("tasks/web", "h1", "running");
    confirm("Cancel task");
    browser.await("h1", "cancelled");
    show("components/greeter", ".rollout", "1.1.0");
    confirm("Abort rollout");
    browser.await(".rollout", "Aborted");
    show("why/tasks/web", ".steps", "was cancelled");
    show("why/tasks/nobody", "main", "Not found");
    assertThat(status("GET", "/v1/tokens")).isEqualTo(403);
    String candidate = Waiting.awaitPresent("a ready rhizomorph", Waiting.LIMIT, this::candidate);
    show("nodes/" + candidate, "header.page", "Rhizomorph");
    confirm("Promote");
    browser.await("header.page", "sclerotium");
  }

  private Optional<String> candidate() {
    return TestJson.items(fleet.anyReady().api().get("/v1/roles").body().path("items")).stream()
        .filter(node -> node.at("/facts/kind").asText().equals("rhizomorph"))
        .filter(node -> node.at("/facts/ready").asBoolean())
        .map(node -> node.path("name").asText())
        .findFirst();
  }

  @Test
  @Order(8)
  void jobsSchedulesAndServices_areListed_andExplained() throws IOException {
    Path names = Files.writeString(fleet.work().resolve("names"), "Ada\n" + MARKUP);
    verbs.refused(
        "run",
        "greeter",
        "fail",
        "--each-line",
        names.toString(),
        "--job",
        "letters",
        "--versions",
        "^1.0.0");
    verbs.done(
        "schedule add yearly --cron @yearly --component greeter --operation greet --versions ^1.0.0"
            .split(" "));
    verbs.done("schedule", "trigger", "yearly");
    IdleService.publish(fleet);
    verbs.done(
        ("service add web --component sleeper --operation serve --port " + SparePorts.next())
            .split(" "));
    logIn("node-2");

    look("jobs", "letters", "2 failed", "yearly.manual-1");
    look("jobs/letters", "line-2", MARKUP);
    verbs.done("config", "set", "greeter:note", MARKUP);
    look("settings", "greeter:note", MARKUP, "in force");
    show("why/jobs/letters", "main", "submitted job letters");
    show("why/schedules/yearly", "main", "triggered run");
    look("services", "web", "1 of 1");
    look("services/web", "service.web.1");
    browser.click("//a[.='All, also ended ones']");
    browser.await("h1", "Tasks");
    browser.click("//a[.='service.web.1']");
    browser.await("main", "Part of", "service web");
    show("why/services/web", "main", "added service web");
    verbs.done("service", "remove", "web");
  }

  @Test
  @Order(9)
  void person_behindAProxyWithAPrefix_logsInWithTheProvider_andWorksOnASelection()
      throws IOException {
    int port = SparePorts.next();
    proxies.add(PrefixProxy.start(fleet.work(), port, Internals.base(fleet.node("node-2").api())));
    verbs.done(
        "resident add keeper --component greeter --versions ^1.0.0 --operation serve --on node=node-2"
            .split(" "));
    browser.open("http://127.0.0.1:%d/fleet/#/residents".formatted(port));
    LoginProvider.logInAsAda(browser);

    assertThat(
            browser.script("return location.pathname + location.search + location.hash").asText())
        .isEqualTo("/fleet/dashboard/#/residents");
    look("residents", "keeper", "1 of 1");
    look("residents/keeper", "node-2", "resident.keeper.1");
    show("tasks?state=failed&search=broken&since=-1h", "tbody", "broken", "fail");
    browser.click("//input[@aria-label='Select all']");
    confirm("Retry 1 task");
    browser.await(".toast", "1 task retried");
    look("tasks/broken", "Submitted by", "operator", "Stack trace");
    look("events?search=Task|broken", "task.submitted", "oidc:ada@example.org");
    show("tasks", "main", "Duration");
    assertThat(browser.script("return document.querySelectorAll('main .bars').length").asInt())
        .isEqualTo(3);
    verbs.done("resident", "remove", "keeper");
  }

  @Test
  @Order(10)
  void page_reconnectsAfterAnOutage_andSaysThatARestartHasEndedItsLogin() {
    logIn("node-3");
    setOffline(true);
    browser.await(".banner", "Connection lost");
    setOffline(false);
    browser.await(".connection", "Live");

    FleetNode node = fleet.node("node-3").hold().kill();
    browser.await("main", "Connection lost", "Zone north");
    node.release().awaitReady();
    browser.await(".login", "has restarted", "mycelium dashboard");
  }

  @Test
  @Order(11)
  void pause_watchedFromAnotherMember_isShownWhileItLasts_andAfterwards() throws IOException {
    logIn("node-2");
    verbs.done(
        "task submit --component sleeper --operation serve --id long --on node-4 --lost-after 10min"
            .split(" "));
    try (EventLog log = fleet.openLog()) {
      log.await("task.adoptable", event -> event.entity().equals("Task|long"));
    }
    show("tasks/long", LAST_ATTEMPT, "on node-4", "running");

    FleetNode node = fleet.node("node-4").hold().kill();
    browser.await("h1", "paused");
    browser.await(LAST_ATTEMPT, "paused", "Paused for");
    Screenshots.take(browser, "paused");
    show("tasks?search=long", "tbody .badge", "paused");
    node.release().awaitReady();

    show("tasks/long", "main", "Adoptions");
    browser.await(LAST_ATTEMPT, "Attempt 1 on node-4", "running", "Paused for");
    Screenshots.take(browser, "adopted");
    verbs.done("task", "cancel", "long");
  }

  private void setOffline(boolean offline) {
    browser.devTools("Network.enable", Map.of());
    browser.devTools(
        "Network.emulateNetworkConditions",
        Map.of("offline", offline, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
  }

  private void logIn(String node) {
    browser.open("about:blank");
    browser.open(link(verbs.done("dashboard", "--no-open", "--node", node)).orElseThrow());
    // A login returns to the view in which the last one has ended.
    browser.await("aside", "Log out");
    show("fleet", "main", "Zone north");
  }

  private void logInThroughProxy(String... options) throws IOException {
    Path output = Files.createTempFile(fleet.work(), "proxy", ".txt");
    String command = "dashboard --no-open " + String.join(" ", options);
    proxies.add(verbs.start(output, command.split(" ")));
    browser.open(
        Waiting.awaitPresent(
            "a link in " + output, Waiting.LIMIT, () -> link(TextFiles.read(output))));
    browser.await("main", "Zone north");
  }

  private void submit(String id, String operation) {
    show("submit?component=greeter", "form", "Operation");
    browser.click("//select[@name='operation']/option[.='%s']".formatted(operation));
    browser.type("//textarea", '"' + MARKUP + '"');
    browser.type("//input[@name='task']", id + "\n");
    browser.await("h1", id);
  }

  private void show(String view, String selector, String... texts) {
    browser.script(
        "location.hash = arguments[0]; return new Promise(done => setTimeout(done, 50))",
        "#/" + view);
    browser.await(selector, texts);
  }

  private void click(String label) {
    browser.click("//button[.='%s']".formatted(label));
  }

  private void confirm(String label) {
    click(label);
    browser.click("//dialog//button[.='%s']".formatted(label));
  }

  private void awaitRows(String ids) {
    Waiting.awaitTrue("only " + ids, Waiting.LIMIT, () -> browser.text("td.id a").equals(ids));
  }

  /** The status of a request that a script of the page makes with its login. */
  private int status(String method, String path) {
    String request =
        """
        const headers = {'Mycelium-Key': localStorage.getItem('mycelium-key')};
        return fetch(arguments[1], {method: arguments[0], headers}).then(answer => answer.status)
        """;
    return browser.script(request, method, path).asInt();
  }

  private static Optional<String> link(String output) {
    return LINK.matcher(output).results().findFirst().map(MatchResult::group);
  }
}
