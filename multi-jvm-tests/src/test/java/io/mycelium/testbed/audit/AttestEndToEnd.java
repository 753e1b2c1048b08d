package io.mycelium.testbed.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.mycelium.distribution.Digest;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.InProcessCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Proofs of a real fleet, verified by the command line and by cosign. */
@Tag("journey")
final class AttestEndToEnd {
  private static final String BOOKS =
      """
      component: books
      memory: 16 MiB
      operations:
        split: {command: [sh, -c, 'split -l 1 "$MYCELIUM_INPUTS/book" "$MYCELIUM_OUTPUTS/part-"']}
        count: {command: [bash, -c, 'find "$MYCELIUM_INPUTS" -type f -exec cat {} + | wc -w']}
        sum: {command: [bash, -c, 'echo total $(($(cat "$MYCELIUM_INPUTS"/*/stdout | paste -sd+)))']}
        large: {command: [sh, -c, 'truncate -s 129M "$MYCELIUM_OUTPUTS/large"']}
        upper: {command: [bash, -c, 'cat "$MYCELIUM_INPUTS"/* | tr a-z A-Z >"$MYCELIUM_OUTPUTS/upper"']}
      """;
  private static final String PIPELINE =
      """
      pipeline: words
      steps:
        split: {run: books/split, files: [input/book]}
        count: {run: books/count, each: split/part-*}
        total: {run: books/sum, files: [count/*/stdout], with: {edition: second-printing}}
      """;
  private static final String TOTAL = "WORK/total/stdout";

  private final Fleet fleet =
      FleetPlan.aFleet().withNodes(1).withSetting("mycelium.instance.idle-grace", "3s").start();
  private String root = "";

  @AfterEach
  void stop() {
    fleet.close();
  }

  @Test
  void results_areProvedToOutsiders_throughErasureSealingAndNewKeys() throws Exception {
    write("books/component.yaml", BOOKS);
    done("publish WORK/books");
    done("release install-bundled pipelines --home " + fleet.projectHome());
    root = " --root " + done("audit verify").replaceFirst("(?s).*\\nroot: (\\w+).*", "$1");
    assertAll(
        this::pipelineWithReuse,
        this::largeResult,
        this::itemOfAJob,
        this::limitedTokens,
        this::erasure,
        this::sealingAndNewKeys);
  }

  private void pipelineWithReuse() throws IOException, InterruptedException {
    write("words.yaml", PIPELINE);
    write("book", "one\ntwo words\n");
    done("pipelines run WORK/words.yaml --file WORK/book --id first --output-dir WORK/earlier");
    write("book", "one\nnow three words\n");
    done("pipelines run WORK/words.yaml --file WORK/book --id second --output-dir WORK/total");

    assertThat(done("audit attest " + TOTAL + " --out WORK/total.proof")).contains(root);
    assertThat(Files.size(file("total.proof"))).isLessThan(50_000);
    assertThat(done("audit verify WORK/total.proof --subject " + TOTAL + root))
        .contains("verified", "(step 'split')", "(step 'count')", "in first", "in second")
        .contains("on node-1", "second-printing", "book, by 'operator'", "published with key")
        .contains("Not proved");
    try (PrintWriter key = new PrintWriter(file("key.pem").toFile(), UTF_8)) {
      String[] command = words("audit proof-key WORK/total.proof" + root);
      assertThat(new InProcessCommands().run(key, key, command)).isZero();
    }
    assertThat(cosign(0, "total.proof", "total/stdout")).contains("Verified OK");
    assertThat(cosign(1, "total.proof", "earlier/stdout")).contains("no matching subject");

    assertThat(done("audit attest run second --no-arguments --out WORK/run.proof"))
        .contains("of pipelines@", "in first");
    assertThat(statement("run.proof")).doesNotContain("second-printing");
    assertThat(done("audit verify WORK/run.proof" + root)).contains("(of an earlier run)");
    cosign(0, "run.proof", "total/stdout");
  }

  private void largeResult() throws IOException, InterruptedException {
    done("run books large --id large --output-dir WORK/large");
    done("audit attest task large --out WORK/large.proof");

    assertThat(cosign(0, "large.proof", "large/large")).contains("Verified OK");
  }

  private void itemOfAJob() throws IOException {
    write("notes/mine", "my note");
    write("notes/foreign", "a note of somebody else");
    done("run books upper --each WORK/notes/* --batch 2 --job notes --output-dir WORK/upper");

    assertThat(done("audit attest WORK/upper/mine/upper --out WORK/item.proof"))
        .contains("job.notes.2", "mine");
    assertThat(statement("item.proof"))
        .doesNotContain("foreign", Digest.of(Files.readAllBytes(file("notes/foreign"))).hex());

    done("task submit --id joined --component books --operation count --after-job notes --wait");
    assertThat(done("audit attest task joined --out WORK/joined.proof"))
        .contains("job.notes.1", "job.notes.2");
  }

  private void limitedTokens() {
    Verbs books = token("reader", "books,pipelines");
    books.done(words("audit attest " + TOTAL + " --out WORK/limited.proof"));
    assertThat(books.refused(words("audit attest run second --out WORK/no.proof")))
        .contains("that this token may read");
    assertThat(
            token("other", "shop").refused(words("audit attest " + TOTAL + " --out WORK/no.proof")))
        .contains("that this token may read")
        .doesNotContain("books");
    assertThat(file("no.proof")).doesNotExist();
  }

  private void erasure() throws IOException, InterruptedException {
    write("private", "a private note");
    done("config set tasks.erasable true");
    Waiting.awaitTrue(
        "the setting",
        Waiting.LIMIT,
        () -> done("config get tasks.erasable --node node-1").contains("in force"));
    done("run books upper patient=Lovelace --id private --file WORK/private");
    done("task submit --id after --component books --operation upper --after private --wait");
    done("config unset tasks.erasable");

    assertThat(done("audit attest task after --out WORK/erasable.proof"))
        .contains("since they are erasable");
    assertThat(statement("erasable.proof")).doesNotContain("Lovelace");
    done("task erase private");
    assertThat(refused("audit attest task after --out WORK/gap.proof")).contains("INCOMPLETE");
    assertThat(refused("audit verify WORK/gap.proof" + root)).contains("private was erased");
    write("result", "A PRIVATE NOTE");
    cosign(0, "erasable.proof", "result");
    assertThat(cosign(1, "gap.proof", "result")).contains("invalid predicate type");
  }

  private void sealingAndNewKeys() throws IOException {
    done("config set journal.retention 10s");
    try (EventLog log = fleet.openLog()) {
      Waiting.awaitTrue("sealing", Duration.ofMinutes(3), () -> log.events("Task|").isEmpty());
    }
    done("config unset journal.retention");
    done("keys generate WORK/next");
    done("keys rotate WORK/next.pub --draft WORK/rotation --data DATA");
    done("keys sign WORK/rotation --yes --key DATA/root.key");
    done("keys sign WORK/rotation --yes --key WORK/next.key");
    done("keys submit WORK/rotation --data DATA");
    Waiting.awaitTrue(
        "the new root",
        Waiting.LIMIT,
        () -> Files.exists(fleet.directory().resolve("authority/root.json")));
    done("keys replace authority --key WORK/next.key --data DATA");

    done("audit attest " + TOTAL + " --out WORK/sealed.proof");
    assertThat(TestJson.parse(statement("sealed.proof")).findPath("mycelium_history"))
        .isEqualTo(TestJson.parse(statement("total.proof")).findPath("mycelium_history"));
    assertThat(done("audit attest run second --out WORK/sealed-run.proof")).contains("in first");
    done("audit export WORK/log");
    done("down");
    for (String proof : List.of("total", "sealed", "sealed-run", "item", "joined", "erasable")) {
      assertThat(
              done(
                  "audit verify WORK/%s.proof --log WORK/log --releases WORK/log".formatted(proof)
                      + root))
          .contains("verified", "agree with");
    }
  }

  /** Runs in a network namespace that has no interface but a loopback that is down. */
  private String cosign(int code, String proof, String subject)
      throws IOException, InterruptedException {
    String manual = Files.readString(fleet.projectHome().resolve("docs/operating/proofs.md"));
    String variables = manual.replaceFirst("(?s).*\\n {4}([^\\n]*)cosign verify-blob.*", "$1");
    String command =
        "unshare --map-root-user --net env %scosign verify-blob-attestation --key WORK/key.pem --signature WORK/%s --type slsaprovenance1 --insecure-ignore-tlog WORK/%s"
            .formatted(variables, proof, subject);
    Process process = new ProcessBuilder(words(command)).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(code);
    return output;
  }

  private Verbs token(String name, String components) {
    String created =
        done("token create %s --role viewer --components %s".formatted(name, components));
    return fleet.verbs().withToken(created.strip());
  }

  private String statement(String proof) throws IOException {
    String payload = TestJson.parse(Files.readString(file(proof))).path("payload").asText();
    return new String(Base64.getDecoder().decode(payload), UTF_8);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(file(name).resolveSibling(""));
    Files.writeString(file(name), text);
  }

  private Path file(String name) {
    return fleet.work().resolve(name);
  }

  private String done(String command) {
    return fleet.verbs().done(words(command));
  }

  private String refused(String command) {
    return fleet.verbs().refused(words(command));
  }

  private String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", fleet.work().toString()))
        .map(word -> word.replace("DATA", fleet.directory().toString()))
        .toArray(String[]::new);
  }
}
