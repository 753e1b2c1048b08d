package io.mycelium.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.RootCommand;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeRenewal;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.Tokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

final class CommandLineTest {
  private static final int USAGE = 2;

  @TempDir private Path temp;
  private final FakeFleet fleet = new FakeFleet();
  private final Map<String, String> environment = new HashMap<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @SuppressWarnings("NullAway.Init")
  private HttpApi api;

  @BeforeEach
  void start() {
    FleetDirectory directory =
        FleetDirectory.openOrFound(
            temp.resolve("fleet"), InstantSource.system(), new SecureRandom());
    api =
        HttpApi.start(
            HttpSettings.loopback(0),
            new Tokens(directory.tokens()::all),
            Routes.over(fleet.api()));
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private int run(String... arguments) {
    CommandLine line =
        RootCommand.commandLineFor(new PrivateKeys(environment::get, question -> null), arguments);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(arguments);
  }

  private int runOnFleet(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(
        List.of("--data", temp.resolve("fleet").toString(), "--url", api.address().toString()));
    return run(all.toArray(String[]::new));
  }

  @Test
  void get_asTable_showsAHeaderAndTheFacts() {
    assertThat(runOnFleet("get", "nodes")).isZero();
    assertThat(out.toString()).contains("NODE").contains("dedicated-sclerotium");
  }

  @Test
  void get_asJsonAndYaml_showsTheWholeId() throws Exception {
    assertThat(runOnFleet("get", "node", "-o", "json")).isZero();
    assertThat(Json.MAPPER.readTree(out.toString()).at("/0/name").asText())
        .isEqualTo(FakeFleet.NODE.value());
    assertThat(runOnFleet("get", "nodes", "-o", "yaml")).isZero();
    assertThat(out.toString()).contains("- name: \"" + FakeFleet.NODE.value());
  }

  @Test
  void cache_plan_showsVerdictsAndWhatIsAsked() throws Exception {
    assertThat(runOnFleet("cache", "plan", "--need", "2KiB", "--component", "counter")).isZero();
    assertThat(out.toString())
        .contains("VERDICT", "counter-1.0.0", "coming-bytes:  2048")
        .containsPattern("component: +counter");
    out.getBuffer().setLength(0);
    assertThat(runOnFleet("cache", "plan", "-o", "json")).isZero();
    assertThat(Json.MAPPER.readTree(out.toString()).at("/items/0/facts/bundle").asText())
        .isEqualTo("counter-1.0.0");
    assertThat(runOnFleet("cache", "plan", "--need", "much")).isEqualTo(USAGE);
    assertThat(err.toString()).contains("--need 'much'");
  }

  @Test
  void cache_verbs_areServed() {
    assertThat(runOnFleet("cache", "list")).isZero();
    assertThat(runOnFleet("cache", "pin", "counter-1.0.0")).isZero();
    assertThat(out.toString()).contains("pinned:  true");
    assertThat(runOnFleet("cache", "unpin", "counter-1.0.0")).isZero();
    assertThat(out.toString()).contains("pinned:  false");
    assertThat(runOnFleet("cache", "remove", "counter-1.0.0")).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("counter-1.0.0 is kept: it is pinned (conflict)");
    assertThat(runOnFleet("cache", "remove", "counter-1.0.0", "--force")).isZero();
    assertThat(out.toString()).contains("freed-bytes:");
  }

  @Test
  void memory_verbs_showSlotsAndTheFiguresOfOne() throws Exception {
    assertThat(runOnFleet("memory", "list")).isZero();
    assertThat(out.toString()).contains("COMPONENT", "counter", "hard-limit-bytes:  10");
    out.getBuffer().setLength(0);
    assertThat(runOnFleet("memory", "list", "counter", "-o", "json")).isZero();
    assertThat(answer().at("/0/facts/method").asText()).isEqualTo("counted");
    assertThat(runOnFleet("memory", "measure", "-o", "json")).isZero();
    assertThat(answer().at("/facts/slots").asInt()).isEqualTo(1);
  }

  @Test
  void describe_byTheBeginningOfAName_findsIt() {
    assertThat(runOnFleet("describe", "node", "abab")).isZero();
    assertThat(out.toString()).contains("state:");
  }

  @Test
  void describe_ofWhatIsNotThere_isRefused() {
    assertThat(runOnFleet("describe", "node", "ffff")).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("'ffff'").contains("not-found");
  }

  @Test
  void task_fromSubmitToCancel_isServed() {
    int code =
        runOnFleet(
            "task",
            "submit",
            "--id",
            "t1",
            "--component",
            "text-search",
            "--operation",
            "search",
            "--input",
            "{}",
            "--wait");
    assertThat(code).isZero();
    assertThat(out.toString()).contains("succeeded");
    assertThat(runOnFleet("wait", "task", "t1", "--for", "state=succeeded")).isZero();
    assertThat(runOnFleet("wait", "task", "t1", "--for", "state=failed", "--timeout", "0"))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(runOnFleet("wait", "task", "t", "--for", "state=succeeded", "--timeout", "0"))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(runOnFleet("task", "logs", "t1", "--wait")).isZero();
    assertThat(out.toString()).contains("hello");
    assertThat(runOnFleet("task", "cancel", "t1", "--wait")).isZero();
    assertThat(out.toString()).contains("cancelled");
    assertThat(runOnFleet("task", "cancel", "t1")).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void cancel_whoseTaskEndsOtherwise_failsWhenItsOutcomeIsAwaited() {
    String operation = FakeFleet.ENDS_BEFORE_ITS_CANCEL;
    runOnFleet(
        "task", "submit", "--id", "t2", "--component", "text-search", "--operation", operation);

    assertThat(runOnFleet("task", "cancel", "t2")).isZero();
    assertThat(runOnFleet("task", "cancel", "t2", "--wait")).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void token_fromCreationToRevocation_countsAtOnce() throws Exception {
    assertThat(runOnFleet("token", "create", "watcher", "--role", "viewer")).isZero();
    String token = out.toString().strip();
    assertThat(whoIs(token)).isEqualTo("{\"name\":\"watcher\",\"role\":\"VIEWER\"}");
    assertThat(runOnFleet("token", "create", "watcher", "--role", "admin"))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(runOnFleet("token", "create", "No Name", "--role", "admin"))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("already").contains("'No Name'").contains("32");
    assertThat(runOnFleet("token", "list")).isZero();
    assertThat(out.toString()).contains("watcher").contains("viewer").contains("operator");
    assertThat(runOnFleet("token", "list", "-o", "json")).isZero();
    assertThat(out.toString()).contains("\"role\" : \"viewer\"");
    assertThat(runOnFleet("token", "revoke", "watcher")).isZero();
    assertThat(whoIs(token)).contains("unauthenticated");
    assertThat(runOnFleet("token", "revoke", "watcher")).isEqualTo(ExitCodes.FAILED);
    assertThat(runOnFleet("token", "revoke", "operator")).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("no token 'watcher'").contains("last token");
  }

  private String whoIs(String token) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(api.address().resolve("/v1/whoami"))
              .header("Authorization", "Bearer " + token)
              .build();
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void node_drainedAndResumed_isToldSo() {
    assertThat(runOnFleet("node", "drain", FakeFleet.NODE.value())).isZero();
    assertThat(out.toString()).contains("drained:").contains("true").contains("operator");
    assertThat(runOnFleet("node", "resume", FakeFleet.NODE.value())).isZero();
    assertThat(out.toString()).contains("false");
    assertThat(runOnFleet("node", "drain", "node-7")).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("'node-7'");
  }

  @Test
  void completion_isAScriptThatKnowsTheVerbs() {
    assertThat(run("generate-completion")).isZero();
    assertThat(out.toString())
        .startsWith("#!/")
        .contains("_picocli_mycelium")
        .contains("submit")
        .contains("publish")
        .contains("--wait");
  }

  @Test
  void progressBar_showsPartsAndStaysWithinItsEnds() {
    assertThat(ProgressBar.of(0)).isEqualTo("[" + ".".repeat(30) + "]   0 %");
    assertThat(ProgressBar.of(0.5)).isEqualTo("[" + "#".repeat(15) + ".".repeat(15) + "]  50 %");
    assertThat(ProgressBar.of(0.999)).endsWith("  99 %");
    assertThat(ProgressBar.of(7)).isEqualTo("[" + "#".repeat(30) + "] 100 %");
  }

  @Test
  void events_followed_arePrintedUntilTheEnd() {
    fleet.happens("1", "node.joined");
    fleet.happens("2", "last");
    assertThat(runOnFleet("events", "--follow")).isZero();
    assertThat(out.toString()).contains("node.joined").contains("last");
  }

  /**
   * But those that run until they are ended, print a script or a key, or take a file by that name.
   */
  @Test
  void verbs_thatAnswer_doSoInEachFormat() {
    Set<String> others =
        Set.of(
            "up",
            "join",
            "warden",
            "restart-check",
            "node-process",
            "generate-completion",
            "audit proof-key",
            "bundle create");
    List<String> without = new ArrayList<>();
    leaves(RootCommand.commandLine(new PrivateKeys(environment::get, question -> null)), "")
        .forEach(
            (name, verb) -> {
              OptionSpec option = verb.getCommandSpec().findOption("--output");
              if (option == null || option.completionCandidates() == null) {
                without.add(name);
              }
            });
    assertThat(without).containsExactlyInAnyOrderElementsOf(others);
  }

  private static Map<String, CommandLine> leaves(CommandLine line, String before) {
    Map<String, CommandLine> found = new HashMap<>();
    line.getSubcommands()
        .forEach(
            (name, verb) -> {
              if (verb.getSubcommands().isEmpty()) {
                found.put(before + name, verb);
              } else {
                found.putAll(leaves(verb, before + name + " "));
              }
            });
    return found;
  }

  @Test
  void verbs_thatDoSomething_sayItInJson() throws Exception {
    String key = temp.resolve("publisher").toString();
    assertThat(run("keys", "generate", key, "-o", "json")).isZero();
    assertThat(answer().at("/facts/public-file").asText()).isEqualTo(key + ".pub");
    assertThat(runOnFleet("release", "delegate", "*", key + ".pub", "-o", "json")).isZero();
    assertThat(answer().at("/facts/index").isNumber()).isTrue();
    assertThat(runOnFleet("token", "create", "watcher", "--role", "viewer", "-o", "json")).isZero();
    assertThat(whoIs(answer().at("/facts/token").asText())).contains("watcher");
    assertThat(runOnFleet("doctor", "-o", "json")).isZero();
    assertThat(answer().at("/0/facts/check").asText()).isEqualTo("java");
    assertThat(runOnFleet("task", "submit", "--id", "t1", "--component", "text-search")).isZero();
    out.getBuffer().setLength(0);
    assertThat(runOnFleet("wait", "task", "t1", "--for", "state=succeeded", "-o", "json")).isZero();
    assertThat(answer().path("name").asText()).isEqualTo("t1");
    assertThat(runOnFleet("task", "logs", "t1", "-o", "json")).isZero();
    assertThat(answer().at("/facts/line").asText()).isEqualTo("hello");
  }

  @Test
  void doctor_whereTheCertificateOfANodeEndsBeforeLong_saysWhatRenewsIt() {
    FleetDirectory directory = FleetDirectory.open(temp.resolve("fleet")).orElseThrow();
    SecureRandom random = new SecureRandom();
    Instant then = InstantSource.system().instant().minus(FleetAuthority.NODE_LIFE);
    directory.admit("node-1", InstantSource.fixed(then), random);

    assertThat(runOnFleet("doctor")).isEqualTo(ExitCodes.FAILED);
    assertThat(out.toString())
        .containsPattern("BAD +certificates")
        .contains("a restart renews node certificates", "the authority's at");

    new NodeRenewal(directory, InstantSource.system(), random).renew("node-1");
    assertThat(runOnFleet("doctor")).isZero();
    out.getBuffer().setLength(0);
    assertThat(runOnFleet("keys", "nodes")).isZero();
    assertThat(out.toString())
        .contains("node-1", directory.identity("node-1").end().toString())
        .containsPattern("KEY +UNTIL");
  }

  private JsonNode answer() throws Exception {
    JsonNode answer = Json.MAPPER.readTree(out.toString());
    out.getBuffer().setLength(0);
    return answer;
  }

  @Test
  void verbs_usedWrongly_endWithTwo() {
    assertThat(run()).isEqualTo(USAGE);
    assertThat(run("fly")).isEqualTo(USAGE);
    assertThat(run("get", "planets")).isEqualTo(USAGE);
    assertThat(runOnFleet("wait", "task", "t1", "--for", "nonsense")).isEqualTo(USAGE);
    assertThat(runOnFleet("task", "submit", "--id", "../t")).isEqualTo(USAGE);
  }

  /** The exit code, the arguments and what is said; FLEET is the options that name the fleet. */
  private static final String MISTAKES =
      """
      2 | get nodes --url localhost:8080 | 'localhost:8080' is not a URL like http://127.0.0.1:PORT
      2 | get nodes --url foo | 'foo' is not a URL like http://
      2 | get nodes --url ftp://x | 'ftp://x' is not a URL like http://
      2 | get nodes --url http://127.0.0.1:99999 | 'http://127.0.0.1:99999' is not a URL \
      like http://
      1 | get nodes --url http://127.0.0.1:1 --data TEMP/none | set MYCELIUM_TOKEN
      1 | get nodes --url http://127.0.0.1:1 --data TEMP/fleet | there is no connection
      2 | wait task t1 --for state=up --timeout -1 FLEET | '-1' is not a number of seconds from 0
      2 | task submit --timeout -1 FLEET | '-1' is not a number of seconds from 0
      2 | task submit --timeout soon FLEET | 'soon' is not a number of seconds from 0
      1 | task submit --component x --input @TEMP/none FLEET | there is no file TEMP/none
      1 | task submit --component x --input @TEMP FLEET | TEMP can't be read: Is a directory
      1 | task logs EMPTY FLEET | a name is required
      1 | task cancel EMPTY FLEET | a name is required
      1 | node drain EMPTY FLEET | there is no node ''
      1 | describe tasks task- FLEET | 'task-' matches 2 names
      1 | keys generate TEMP/none/x | there is no folder TEMP/none
      1 | keys show TEMP/none | there is no file TEMP/none
      1 | bundle verify TEMP/none --key TEMP/x | there is no file TEMP/x
      """;

  @Test
  void mistakes_areToldInWords() {
    for (String id : List.of("task-1", "task-2")) {
      assertThat(runOnFleet("task", "submit", "--id", id, "--component", "x")).isZero();
    }
    String there = "--data %s --url %s".formatted(temp.resolve("fleet"), api.address());
    String mistakes = MISTAKES.replace("FLEET", there).replace("TEMP", temp.toString());
    SoftAssertions.assertSoftly(
        softly ->
            mistakes
                .lines()
                .map(line -> line.split(" \\| "))
                .forEach(
                    mistake -> {
                      err.getBuffer().setLength(0);
                      String[] arguments = mistake[1].split(" ");
                      Arrays.setAll(arguments, i -> arguments[i].replace("EMPTY", ""));
                      softly
                          .assertThat(run(arguments))
                          .as(mistake[1])
                          .isEqualTo(Integer.parseInt(mistake[0]));
                      softly
                          .assertThat(err.toString())
                          .as(mistake[1])
                          .contains(mistake[2])
                          .doesNotContain("Exception");
                    }));
  }

  @Test
  void input_ofAFile_isWhatIsInIt() throws Exception {
    Path file = Files.writeString(temp.resolve("input"), "--nodes 7 \"a b\"\n");
    assertThat(runOnFleet("task", "submit", "--component", "x", "--input", "@" + file))
        .as(err.toString())
        .isZero();
    assertThat(fleet.submitted())
        .singleElement()
        .extracting(TaskSubmission::input)
        .isEqualTo(Files.readAllBytes(file));
  }

  @Test
  void help_ofGet_namesAllKinds() {
    assertThat(run("get", "--help")).isZero();
    assertThat(out.toString().replaceAll("\\s+", " ")).contains(ResourceKind.names());
  }

  @Test
  void node_thatIsHeld_isToldWithItsRemedy() {
    assertThat(
            LocalNodes.standing(
                temp,
                new WardenState.NodeState("node-3", "held", ProcessMark.NONE, null, "", 0),
                true))
        .isEqualTo("node-3 is held; 'mycelium node-process release node-3' lets it run");
    var removed = new WardenState.NodeState("a", "held", ProcessMark.NONE, null, "removed", 0);
    assertThat(LocalNodes.standing(temp, removed, true)).isEqualTo("a is held: removed");
    assertThat(LocalNodes.standing(temp, removed, false))
        .endsWith("removed; once that is solved, 'mycelium node-process release a' lets it run");
  }

  @Test
  void node_thatWaitsAtItsStart_isToldWithItsReason() throws IOException {
    var node = new WardenState.NodeState("a", "starting", ProcessMark.current(), null, "", 0);
    Path folder = Files.createDirectories(node.directory(temp));
    assertThat(new StartWait(node.pid(), "the database refuses it").write(folder)).isTrue();

    assertThat(LocalNodes.standing(temp, node, false))
        .isEqualTo("a is starting; a waits: the database refuses it");
  }

  @Test
  void verbs_withoutAFleet_saySo() {
    assertThat(run("get", "nodes", "--data", temp.resolve("none").toString()))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("no fleet runs in");
    String tooMany = Integer.toString(FleetDirectory.MAX_NODES + 1);
    assertThat(run("up", "--nodes", tooMany, "--data", temp.resolve("none").toString()))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString())
        .contains(tooMany)
        .contains(Integer.toString(FleetDirectory.MAX_NODES));
  }

  @Test
  void keys_generated_areNeverOverwrittenAndCanBeDelegatedTo() {
    String name = temp.resolve("publisher").toString();
    assertThat(run("keys", "generate", name)).isZero();
    assertThat(temp.resolve("publisher.key")).exists();
    assertThat(run("keys", "generate", name)).isEqualTo(ExitCodes.FAILED);
    assertThat(runOnFleet("release", "delegate", "*", name + ".pub")).as(err.toString()).isZero();
    assertThat(out.toString()).contains("may publish components named '*'", "This is entry ");
  }

  @Test
  void release_signedByAnEncryptedKey_takesThePassphraseOfTheEnvironment() {
    String key = temp.resolve("publisher.key").toString();
    String[] yank = {"release", "yank", "acme.hello", "1.2.3", "--reason", "bad", "--key", key};
    environment.put("MYCELIUM_PASSPHRASE", "open sesame");
    assertThat(run("keys", "generate", temp.resolve("publisher").toString())).isZero();
    assertThat(runOnFleet(yank)).as(err.toString()).isZero();

    environment.clear();
    assertThat(runOnFleet(yank)).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("MYCELIUM_PASSPHRASE");
  }

  @Test
  void bundle_thatIsNone_isRefused() throws Exception {
    Path file = Files.writeString(temp.resolve("x.mycelium"), "not a bundle at all");
    String name = temp.resolve("publisher").toString();
    assertThat(run("keys", "generate", name)).isZero();
    assertThat(run("bundle", "verify", file.toString(), "--key", name + ".pub"))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).startsWith("mycelium: ");
  }
}
