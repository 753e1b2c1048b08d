package io.mycelium.testbed.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.replay.ReplayPoints;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.api.view.Timeline;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Erases jobs, schedules and pipelines on two nodes. All personal data here begins with {@link
 * #MARKER}. No event may ever show it, and after the erasures no file may, and no key may be left
 * of them.
 */
@Tag("years")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ErasureEndToEnd {
  private static final String MARKER = "Lovelace";

  /** The input of plain work, which proves that the searches find what there is. */
  private static final String CONTROL = "Babbage";

  private static final String PROGRAM =
      """
      text="$(cat) $(find "$MYCELIUM_INPUTS" -type f -exec cat {} + 2>/dev/null)"
      echo "log $text" >&2
      case "$text" in *bad*) exit 3 ;; *slow*) sleep 60 ;; esac
      [ "$1" = print ] || echo "file $text" >"$MYCELIUM_OUTPUTS/out"
      echo "result $text"
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(FleetPlan.aFleet().withNodes(2).publishing("pipelines", "10m"));

  private final Fleet fleet = FLEET.fleet();
  private final Path work = fleet.work();

  @Test
  @Order(1)
  void plainWork_isRefused() throws IOException {
    write("people/main.sh", PROGRAM);
    write(
        "people/component.yaml",
        "{component: people, memory: 16 MiB, operations: {write: {command: [sh, main.sh, write]}, print: {command: [sh, main.sh, print]}}}");
    done("publish WORK/people");
    write("plain", CONTROL);
    done("run people write --each-line WORK/plain --job plain --batch 2");
    done("schedule add plain --cron @yearly --component people --operation print who=" + CONTROL);
    forceSnapshot("plain");
    done("config set tasks.erasable true");
    for (String node : List.of("node-1", "node-2")) {
      Waiting.awaitTrue(
          "the setting",
          Waiting.LIMIT,
          () -> done("config get tasks.erasable --node " + node).contains("in force"));
    }

    assertThat(List.of("job erase plain", "schedule erase plain", "task erase job.plain.1"))
        .allSatisfy(command -> assertThat(refused(command)).contains("is stored unencrypted"));
    assertThat(done("describe schedule plain")).contains("active");
    assertThat(done("run people write --each-line WORK/plain --job plain --batch 2"))
        .contains("1 of 1");
    assertThat(refused("job erase none") + refused("schedule erase none"))
        .contains("no job 'none'", "no schedule 'none'");
  }

  @Test
  @Order(2)
  void job_runsAsAnyOther_andIsErasedByItemAndAsAWhole() throws IOException {
    write("lines", "Lovelace-1\nLovelace-bad\nLovelace-3\nLovelace-bad-too\n");
    String run = "run people write who=Lovelace-all --each-line WORK/lines --job lines";
    assertThat(refused(run)).contains("2 of 4 succeeded", "log", "Lovelace-bad");
    assertThat(refused(run + " --output-dir WORK/out")).contains("2 of 4 succeeded");
    assertThat(work.resolve("out/line-3/out")).content().contains("Lovelace-3", "Lovelace-all");
    assertThat(refused(run.replace("-all", "-any"))).contains("other items or options");
    assertThat(inJournal(MARKER)).isEmpty();

    assertThat(done("task erase job.lines.3") + done("task erase job.lines.4"))
        .contains("erased task");
    assertThat(inFiles("Lovelace-3")).isEmpty();
    assertThat(refused("job retry lines --wait")).contains("its input was erased", "Lovelace-bad");
    assertThat(refused("job output lines --output-dir WORK/rest"))
        .contains("was erased")
        .doesNotContain("run the job again");
    assertThat(done("task logs job.lines.3")).contains("was erased");
    assertThat(work.resolve("rest/line-1/stdout")).content().contains("Lovelace-1");

    assertThat(done("job erase lines")).contains("erased job lines (4 tasks)", "earlier backups");
    assertThat(done("describe job lines")).contains("erased");
    assertThat(List.of(run, "job retry lines", "job output lines --output-dir WORK/none"))
        .allSatisfy(command -> assertThat(refused(command)).contains("job lines was erased"));
    assertThat(done("audit why task job.lines.2")).contains("erased the input");
    assertNothingIsLeft();
  }

  @Test
  @Order(3)
  void jobs_withGroupsReuseManyItemsOrACancel_leaveNothing() throws IOException {
    write(
        "many",
        IntStream.range(0, 6).mapToObj(n -> MARKER + n + "\n").collect(Collectors.joining()));
    done("run people print --each-line WORK/many --job batched --batch 2 --parallel 1");
    done("run people write --after-job batched --id first-merge");
    done("task erase first-merge");
    done("run people write --after-job batched --id merge --output-dir WORK/merged");
    assertThat(work.resolve("merged/out")).content().contains("Lovelace5");
    assertThat(done("audit why file WORK/merged/out --all")).contains("job batched");
    done("task erase job.batched.3");
    assertThat(done("describe task job.batched.3")).contains("erased");
    assertThat(done("describe task job.batched.4")).contains("Lovelace3");
    done("task erase merge");
    done("job erase batched");

    write(
        "more",
        IntStream.range(0, 105).mapToObj(n -> MARKER + n + "\n").collect(Collectors.joining()));
    done("run people write --each-line WORK/more --job large --parallel 1");
    assertThat(inJournal("job:large")).contains("snapshot of Job|large");
    assertThat(done("job erase large")).contains("(105 tasks), with 210 of its files");

    write("two", "Lovelace-a\nLovelace-b\n");
    done("run people print --each-line WORK/two --reuse --job first");
    assertThat(
            done(
                "run people print --each-line WORK/two --reuse --job second --output-dir WORK/reused"))
        .contains("2 reused");
    done("job erase second");
    done("job erase first");

    for (int file = 0; file < 3; file++) {
      write("files/" + file, "Lovelace-slow-" + file);
    }
    done("run people write who=Lovelace --each WORK/files/* --job stopped --parallel 1 --detach");
    assertThat(refused("job erase stopped")).contains("job cancel stopped");
    done("job cancel stopped");
    refused("job status stopped --wait");
    done("job erase stopped");

    assertNothingIsLeft();
  }

  @Test
  @Order(4)
  void run_erasesItsSteps_whichNoRunReusesAgain() throws IOException {
    write(
        "p.yaml",
        "steps: {a: {run: people/print, with: {who: Lovelace}, reuse: true}, b: {run: people/write, files: a}}");
    String first = run("a: 1 ran");
    String second = run("a: 1 reused");

    assertThat(done("task erase " + first)).contains("(3 tasks)", "stays, because");
    done("task output %s --output-dir WORK/second".formatted(second));
    assertThat(work.resolve("second/out")).content().contains("Lovelace");
    String third = run("a: 1 ran (the earlier task is erased)");
    done("task erase " + second);
    done("task erase " + third);

    assertNothingIsLeft();
  }

  @Test
  @Order(5)
  void resultThatAnOpenRunHasStored_outlastsTheErasureOfAnEqualFile() throws IOException {
    write(
        "open.yaml",
        "steps: {a: {run: people/print, with: {who: Lovelace}}, b: {run: people/write, with: {who: slow}}}");
    String run = detach("open.yaml");
    NodeApi api = fleet.anyReady().api();
    String items = "/v1/tasks/%s/steps/a?state=ran".formatted(run);
    Waiting.awaitTrue(
        "the step a", Waiting.LIMIT, () -> !api.get(items).body().path("items").isEmpty());
    write("equal.yaml", "steps: {a: {run: people/print, with: {who: Lovelace}}}");
    String equal = detach("equal.yaml");
    done("pipelines follow " + equal);

    assertThat(done("task erase " + equal)).contains("stays, because task " + run);

    done("task cancel " + run);
    Waiting.awaitTrue(
        "the erasure of the cancelled run",
        Waiting.LIMIT,
        () -> fleet.verbs().run("task", "erase", run).code() == 0);
    assertNothingIsLeft();
  }

  @Test
  @Order(6)
  void schedule_isExportedAndApplied_andErasedWithAllItsRulesAndRuns() throws IOException {
    String add = "schedule add nightly --cron @yearly --overlap allow --component ";
    write("night", "Lovelace-night\nLovelace-bad\n");
    String job = add + "people --operation write --each-line WORK/night who=Lovelace";
    done(job);
    done(job);
    done("schedule trigger nightly");
    refused("job status nightly.manual-1 --wait");
    assertThat(done("job erase nightly.manual-1")).contains("schedule erase nightly");
    write("fleet.yaml", done("export").replace("allow", "queue"));
    done("apply -f WORK/fleet.yaml");
    done("schedule trigger nightly");
    assertThat(refused("job status nightly.manual-2 --wait"))
        .contains("1 of 2 succeeded", "Lovelace-bad");
    done(add + "pipelines --operation run --input-file WORK/p.yaml --replace");
    assertThat(done("export")).contains("Lovelace");
    done("schedule trigger nightly");
    done("task output nightly.manual-3 --wait --output-dir WORK/nightly");
    assertThat(work.resolve("nightly/out")).content().contains("Lovelace");
    forceSnapshot("nightly");

    assertThat(done("schedule erase nightly")).contains("(8 tasks)");

    assertThat(done("get schedules")).doesNotContain("nightly");
    write("refused.yaml", "steps: {a: {run: people/absent, with: {who: Lovelace}}}");
    assertThat(refused(add + "pipelines --operation run --input-file WORK/refused.yaml"))
        .contains("the schedule was not added");
    assertThat(done("schedule erase nightly")).contains("erased schedule nightly");
    assertNothingIsLeft();
  }

  @Test
  @Order(7)
  void exportAndSavedViews_holdOnlyThePlainWork() throws IOException {
    done("audit export WORK/export");
    byte[] export = Files.readAllBytes(work.resolve("export"));
    // A node would save its views only after 10,000 events.
    Path node = fleet.node("node-1").directory();
    try (JournalStore store = openStore()) {
      JournalReader log = store.reader();
      InstantSource clock = InstantSource.system();
      new TaskBoard(
              log,
              new ViewSettings(1_000, Duration.ofDays(1)),
              node.resolve("tasks.cache"),
              () -> "",
              clock)
          .save();
      new Timeline(
              (_, _) -> Map.of(),
              clock,
              Timeline.CAPACITY,
              new SavedFile(node.resolve("timeline.cache"), log, () -> ""))
          .save();
      new ReplayPoints(node.resolve("audit.cache"), log, () -> "", 100).save();
    }

    assertThat(done("audit verify")).startsWith("intact");
    assertThat(inJournal(CONTROL)).contains("snapshot of Schedule|plain", "Task|job.plain.1");
    assertThat(List.of(has(export, CONTROL), has(export, MARKER))).containsExactly(true, false);
    assertThat(inFiles("job.lines.1"))
        .filteredOn(file -> file.startsWith(node))
        .map(file -> node.relativize(file).getName(0).toString())
        .contains("tasks.cache", "timeline.cache", "audit.cache");
    assertNothingIsLeft();
  }

  /** Runs the pipeline, and returns the run's id. */
  private String run(String expected) {
    String id = detach("p.yaml");
    assertThat(done("pipelines follow " + id)).contains(expected);
    return id;
  }

  private String detach(String pipeline) {
    String said = done("pipelines run WORK/%s --detach".formatted(pipeline)).strip();
    return said.substring(said.lastIndexOf(' ') + 1).strip();
  }

  private void forceSnapshot(String schedule) {
    NodeApi api = fleet.anyReady().api();
    for (int event = 0; event < 100; event++) {
      String verb = event % 2 == 0 ? "pause" : "resume";
      assertThat(api.post("/v1/schedules/%s/%s".formatted(schedule, verb)).isDone()).isTrue();
    }
  }

  private void assertNothingIsLeft() throws IOException {
    assertThat(inJournal(MARKER)).isEmpty();
    assertThat(inFiles(MARKER)).isEmpty();
    try (JournalStore store = openStore()) {
      Function<List<String>, Stream<String>> names =
          kinds -> kinds.stream().flatMap(kind -> store.records().all(kind).keySet().stream());
      assertThat(names.apply(RecordCopies.KEYS))
          .as("only the pages of refused requests, which expire")
          .containsExactlyInAnyOrderElementsOf(
              names.apply(RecordCopies.UPLOADS).map(page -> "page:" + page).toList());
    }
  }

  private JournalStore openStore() {
    return JournalStores.open(fleet.directory().resolve("journal/journal.connection"));
  }

  /** The entities whose events or latest snapshots have a text. */
  private Set<String> inJournal(String text) {
    Set<String> entities = new TreeSet<>();
    Set<String> found = new TreeSet<>();
    try (JournalStore store = openStore()) {
      for (List<StoredRow> page = store.reader().eventsAfter(0, 1_000);
          !page.isEmpty();
          page = store.reader().eventsAfter(page.getLast().ordering(), 1_000)) {
        page.forEach(row -> entities.add(row.persistenceId()));
        page.stream()
            .filter(row -> has(row.envelope().encoded(), text))
            .forEach(row -> found.add(row.persistenceId()));
      }
      for (String entity : entities) {
        store
            .snapshots()
            .latest(entity, SnapshotSelectionCriteria.latest())
            .filter(snapshot -> has(snapshot.bytes(), text))
            .ifPresent(_ -> found.add("snapshot of " + entity));
      }
    }
    return found;
  }

  /** The files of the fleet's directory that have a text, with the journal's and the logs. */
  private List<Path> inFiles(String text) throws IOException {
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        fleet.directory(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes is) throws IOException {
            try {
              if (is.isRegularFile() && has(Files.readAllBytes(file), text)) {
                found.add(file);
              }
            } catch (NoSuchFileException _) {
              // A running node has deleted it.
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return e instanceof NoSuchFileException
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, e);
          }
        });
    return found;
  }

  /** Also finds the text in Base64, at each of its three alignments, as a batch stores it. */
  private static boolean has(byte[] bytes, String text) {
    String content = new String(bytes, StandardCharsets.ISO_8859_1);
    return content.contains(text)
        || IntStream.range(0, 3)
            .mapToObj(
                shift -> {
                  String encoded =
                      Base64.getEncoder()
                          .encodeToString(
                              ("..".substring(0, shift) + text).getBytes(StandardCharsets.UTF_8));
                  return encoded.substring((8 * shift + 5) / 6, 8 * (shift + text.length()) / 6);
                })
            .anyMatch(content::contains);
  }

  private void write(String name, String text) throws IOException {
    Path file = work.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  private String done(String command) {
    return fleet.verbs().done(words(command));
  }

  private String refused(String command) {
    return fleet.verbs().refused(words(command));
  }

  private String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", work.toString()))
        .toArray(String[]::new);
  }
}
