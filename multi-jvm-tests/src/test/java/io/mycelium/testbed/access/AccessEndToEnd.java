package io.mycelium.testbed.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.LoginProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Limited tokens, logins, erasure, witnesses and exposure on two nodes. The tests build on each
 * other.
 */
@Tag("access")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AccessEndToEnd {
  @AutoClose private static final LoginProvider PROVIDER = new LoginProvider();

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          PROVIDER.trustedBy(
              FleetPlan.aFleet().withNodes(2).withSetting("mycelium.instance.idle-grace", "1s")));

  private static final String SBOM =
      "{\"bomFormat\": \"CycloneDX\", \"components\": [{\"purl\": \"pkg:pypi/left-pad@1.4.0\"}]}";

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();

  private String path(String name) {
    return fleet.work().resolve(name).toString();
  }

  private String write(String name, String text) throws IOException {
    Path file = fleet.work().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text).toString();
  }

  private static String[] words(String command, Object... values) {
    Iterator<Object> next = List.of(values).iterator();
    return Pattern.compile("%s")
        .matcher(command)
        .replaceAll(_ -> Matcher.quoteReplacement(next.next().toString()))
        .split(" ");
  }

  private String done(String command, Object... values) {
    return verbs.done(words(command, values));
  }

  private String refused(String command, Object... values) {
    return verbs.refused(words(command, values));
  }

  private void submit(String id, String component, String word, String... files)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                words(
                    "task submit --id %s --component %s --operation main --input %s --wait",
                    id, component, word)));
    for (String file : files) {
      command.addAll(List.of("--file", write("in/" + file, "content of " + file)));
    }
    verbs.done(command.toArray(String[]::new));
  }

  /** The files below the fleet's directory that have a text. */
  private List<String> filesWith(String text) throws IOException, InterruptedException {
    Path found = fleet.work().resolve("found");
    var _ =
        new ProcessBuilder("grep", "-rlsaF", text, fleet.directory().toString())
            .redirectOutput(found.toFile())
            .start()
            .waitFor();
    return Files.readAllLines(found);
  }

  @Test
  @Order(1)
  void program_thatColoursItsOutput_isShownAsOnATerminal_andAuditedWithItsSigner()
      throws IOException {
    for (String name : List.of("acme.echo", "other")) {
      write(
          name + "/component.yaml",
          "component: %s\nmemory: 16 MiB\noperations:\n  main: {command: [sh, main.sh]}\n"
              .formatted(name));
      write(
          name + "/main.sh",
          "word=$(cat); printf '10%%\\r\\033[32mlog-%s\\033[0m\\n' $word >&2; echo out-$word >\"$MYCELIUM_OUTPUTS/out\"; printf '\\033[1mresult-%s\\033[0m' $word");
      if (name.startsWith("acme")) {
        write(name + "/sbom.cdx.json", SBOM);
      }
      done("publish %s", path(name));
      if (name.startsWith("acme")) {
        assertThat(done("audit exposure pkg:pypi/left-pad@>=2 -o json"))
            .containsPattern("\"verdict\" ?: \"clear\"");
      }
    }
    submit("plain", "acme.echo", "one");
    submit("foreign", "other", "two");

    assertThat(done("task logs plain")).isEqualTo("log-one\n");
    assertThat(done("describe task plain")).containsPattern("result: +result-one\n");
    assertThat(done("audit at now tasks"))
        .containsPattern("plain +acme.echo +0\\.\\S+ +\\w+ +operator +succeeded");
    assertThat(done("audit at now tasks --open")).doesNotContain("plain");
    assertThat(done("get tasks --since 1h")).contains("plain");
  }

  @Test
  @Order(2)
  void limitedToken_usesItsComponents_andReadsNothingOfOthers() throws IOException {
    Verbs team =
        verbs.withToken(
            done("token create team --role operator --components acme.* --ttl 1h").strip());
    String theirs =
        TestJson.parse(done("describe task foreign -o json"))
            .at("/facts/outputs/0/digest")
            .asText();
    done("schedule add nightly --cron @yearly --component other --operation main");
    done("run other main --each-line %s --job theirs", write("lines", "a"));

    team.done(
        words("run acme.echo main --file %s --output-dir %s", write("in/own", "own"), path("own")));
    team.done(
        words(
            "run acme.echo main --each-line %s --job ours --output-dir %s",
            path("lines"), path("items")));
    assertThat(team.done(words("task logs plain"))).contains("log-one");
    assertThat(
            team.done(words("get tasks"))
                + team.done(words("get jobs"))
                + team.done(words("get schedules")))
        .contains("plain", "ours")
        .doesNotContain("foreign", "theirs", "nightly");
    for (String command :
        List.of(
            "describe task foreign",
            "task logs foreign",
            "task output foreign",
            "task rerun foreign",
            "task reproduce foreign --dir " + path("no"),
            "run other main",
            "logs --grep log",
            "events",
            "audit at now",
            "audit export " + path("no"),
            "audit why task foreign",
            "audit why task plain",
            "describe job theirs",
            "schedule trigger nightly",
            "node drain node-1",
            "secret remove other name",
            "task submit --component acme.echo --operation main --after foreign",
            "schedule add nightly --replace --cron @daily --component acme.echo --operation main")) {
      assertThat(team.refused(words(command)))
          .as(command)
          .containsAnyOf("limited to the components acme.*", "there is no 'foreign'")
          .doesNotContain("result-two");
    }
    NodeApi api =
        Internals.newNodeApi(
            Internals.base(fleet.anyReady().api()),
            done("token create reader --role viewer --components acme.echo").strip());
    assertThat(
            Stream.of("", "?task=plain", "?task=foreign")
                .map(query -> api.get("/v1/files/" + theirs + "/content" + query).status()))
        .containsOnly(403);
    assertThat(api.get("/v1/jobs/theirs/results?items=1&contents=true").status()).isEqualTo(403);
  }

  @Test
  @Order(3)
  void token_afterItsTime_isRefused_andFreesItsName() {
    Verbs brief = verbs.withToken(done("token create brief --role viewer --ttl 1s").strip());

    Waiting.awaitTrue(
        "the token's end", Waiting.LIMIT, () -> !done("token list").contains("brief"));

    assertThat(brief.refused("get", "nodes")).contains("expired");
    assertThat(refused("token create boss --role admin --components acme.*"))
        .contains("can't be limited");
  }

  private String logIn(String email, String group) throws Exception {
    Path output = Files.createTempFile(fleet.work(), "login", ".txt");
    ProcessBuilder login =
        Internals.builder(
            verbs,
            Map.of("MYCELIUM_CONFIG", path("config")),
            words(
                "login %s --oidc --callback-port 0 --name own",
                Internals.base(fleet.anyReady().api())));
    login.command().subList(login.command().indexOf("own") + 1, login.command().size()).clear();
    Process process = login.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    Callable<String> read = () -> Files.readString(output);
    String page =
        Awaitility.await()
            .atMost(Waiting.LIMIT)
            .until(read, text -> text.contains("Open it"))
            .replaceFirst("(?s).* at (http\\S+).*", "$1");
    PROVIDER.logIn(page, LoginProvider.claims(email, group));
    process.waitFor();
    return read.call();
  }

  @Test
  @Order(4)
  void person_logsInWithTheProvider_andActsUnderTheirOwnName() throws Exception {
    assertThat(logIn("eve@example.org", "guests")).contains("none has a role");
    assertThat(logIn("ada@example.org", "ops"))
        .contains("as oidc:ada@example.org (operator) until");
    Verbs ada =
        verbs.withToken(
            TestJson.parse(Files.readString(Path.of(path("config/contexts/own.json"))))
                .path("token")
                .asText());

    ada.done(
        words("task submit --id hers --component other --operation main --wait --node node-2"));

    assertThat(done("audit why task hers"))
        .contains("'oidc:ada@example.org' submitted")
        .doesNotContain("submitted task foreign");
    assertThat(done("events -o json"))
        .contains("token.created", "login.refused", "node.settings", "oidc.client-id");
    assertThat(
            fleet
                .anyReady()
                .api()
                .post(
                    "/v1/login/finish",
                    Map.of(
                        "code",
                        "made-up",
                        "verifier",
                        "v".repeat(43),
                        "redirect-uri",
                        "http://127.0.0.1/"))
                .status())
        .isEqualTo(403);
    done("token revoke oidc:ada@example.org");
    Waiting.awaitTrue(
        "the end of her login", Waiting.LIMIT, () -> ada.run("get", "nodes").code() != 0);
  }

  @Test
  @Order(5)
  void erase_leavesNoTrace_alsoOnANodeThatWasDown_butKeepsASharedFile() throws Exception {
    assertThat(refused("task erase plain"))
        .contains("is stored unencrypted", "tasks.erasable true");
    done("config set tasks.erasable true");
    Waiting.awaitTrue(
        "the setting",
        Waiting.LIMIT,
        () -> done("config get tasks.erasable --node node-2").contains("in force"));
    submit("gone", "acme.echo", "forgotten", "private.txt", "shared.txt");
    submit("kept", "acme.echo", "remembered", "shared.txt");
    assertThat(done("describe task gone")).contains("result-forgotten", "erasable");
    assertThat(filesWith("out-forgotten")).hasSize(2);
    FleetNode away = fleet.node("node-2").hold().kill();
    // A log that the node had stored, and that no event names.
    Path late =
        Files.createDirectories(away.directory().resolve("attempt-logs/ended")).resolve("gone@1");
    Path copy = Files.writeString(late, "late-forgotten");
    String digest = Digest.of(Files.readAllBytes(copy)).hex();
    Path group = fleet.node("node-1").directory().resolve("files").resolve(digest.substring(0, 2));
    Files.copy(copy, Files.createDirectories(group).resolve(digest));

    Waiting.awaitTrue("the loss", Waiting.LIMIT, () -> done("get nodes").contains("lost"));
    assertThat(done("task erase gone"))
        .contains("with 3 of its files", "stays, because task kept", "node-2 did not answer");
    away.release().awaitReady();

    Awaitility.await()
        .atMost(Waiting.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(filesWith("forgotten")).isEmpty());
    assertThat(filesWith("content of private")).isEmpty();
    assertThat(filesWith("content of shared")).isNotEmpty();
    assertThat(done("describe task gone")).contains("erased");
    assertThat(done("audit why task gone")).contains("'operator' erased the input");
    assertThat(refused("task rerun gone") + refused("task output gone"))
        .containsPattern("(?s)was erased.*was erased");
    assertThat(refused("task reproduce gone --dir %s", path("no"))).contains("was erased");
    assertThat(fleet.anyReady().api().get("/v1/tasks/gone/input").status()).isEqualTo(404);
    assertThat(done("audit verify")).startsWith("intact");
  }

  @Test
  @Order(6)
  void erasableTask_isReadInItsArchive_andErasedThere() throws Exception {
    done("journal archive --before now");
    assertThat(done("describe task kept -o json")).containsPattern("\"archived\" ?: ?true");
    assertThat(done("audit at now tasks kept")).contains("result-remembered");
    submit("kept", "acme.echo", "remembered", "shared.txt");
    done("backup %s", path("backup"));

    done("task erase kept");

    assertThat(done("audit at now tasks kept")).contains("erased").doesNotContain("remembered");
    assertThat(filesWith("remembered")).isEmpty();
    assertThat(filesWith("content of shared")).isEmpty();
  }

  @Test
  @Order(7)
  void witness_signsOnlyALogThatExtendsItsLastCheckpoint() throws IOException {
    done("keys generate %s", path("witness"));
    String demand = "--witness %s --witnessed %s".formatted(path("witness.pub"), path("head"));
    done("audit export %s", path("early"));
    submit("late", "other", "three");
    Verbs outsider = verbs.withToken(done("token create outsider --role viewer").strip());

    outsider.done(words("audit witness %s --key %s", path("head"), path("witness.key")));
    outsider.done(words("audit witness %s --key %s", path("head"), path("witness.key")));
    done("audit export %s", path("export"));

    assertThat(done("audit verify %s", demand) + done("audit verify %s %s", path("export"), demand))
        .containsPattern("(?s)extends them.*extends them");
    assertThat(refused("audit verify %s %s", path("early"), demand))
        .contains("NOT INTACT", "was cut");
    assertThat(
            refused(
                "audit witness %s --key %s --file %s",
                path("head"), path("witness.key"), path("early")))
        .contains("nothing was signed");
  }

  @Test
  @Order(8)
  void export_answersWithoutTheFleet_butNotBeyondItsEndOrItsProof() throws IOException {
    Verbs auditor =
        Internals.newVerbs(fleet.projectHome(), fleet.work(), fleet.work().resolve("no-fleet"));
    String osv =
        write(
            "osv.json",
            "\uFEFF{\"id\": \"TEST-1\", \"affected\": [{\"package\": {\"ecosystem\": \"PyPI\", \"name\": \"left_pad\"}, \"versions\": [\"1.4\"]}]}\r\n");
    Path export = Path.of(path("export"));

    assertThat(auditor.refused(words("audit exposure --osv %s --file %s", osv, export)))
        .containsPattern("node-\\d +acme.echo@\\S+ +TEST-1 +memory .*unload proven.*plain")
        .containsPattern("other@\\S+ +it has no sbom");
    // The bundle without an SBOM leaves each answer undecided.
    assertThat(refused("audit exposure pkg:pypi/left-pad@<2")).contains("disk", "memory");
    assertThat(refused("audit exposure pkg:pypi/left-pad@>=2"))
        .contains("No SBOM lists", "no all-clear");
    assertThat(refused("audit exposure pkg:pypi/left-pad@>=2 -o json"))
        .containsPattern("\"verdict\" ?: \"undecided\"");
    assertThat(refused("audit exposure pkg:pypi/left-pad@<next"))
        .containsPattern("acme.echo@\\S+ +undecided +memory")
        .containsPattern("left-pad@1.4.0 .*can't be ordered");
    assertThat(auditor.done(words("audit at now tasks late --file %s", export)))
        .contains("encrypted", "this file ends at")
        .doesNotContain("three");
    assertThat(auditor.refused(words("audit why node node-1 --at +1d --file %s", export)))
        .contains("ends at");
    Files.write(
        export,
        new String(Files.readAllBytes(export), StandardCharsets.ISO_8859_1)
            .replace("outsider", "insiders")
            .getBytes(StandardCharsets.ISO_8859_1));
    for (String question : List.of("at now nodes", "why task plain", "diff now now", "what-if")) {
      assertThat(auditor.refused(words("audit %s --file %s", question, export)))
          .contains("NOT INTACT", "--unproven");
      assertThat(List.of("table", "json", "yaml"))
          .allMatch(
              format ->
                  auditor
                      .done(words("audit %s --file %s --unproven -o %s", question, export, format))
                      .matches("(?is).*unproven.*NOT INTACT.*"));
    }
  }
}
