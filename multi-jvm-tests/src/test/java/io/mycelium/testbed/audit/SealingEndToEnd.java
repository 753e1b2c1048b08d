package io.mycelium.testbed.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fleet that seals its log every few seconds, through a power loss, a restore and a move. */
@Tag("years")
final class SealingEndToEnd {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String OPERATION = " --component script --operation main";

  private Fleet fleet;

  @BeforeEach
  void start() throws IOException {
    fleet = FleetPlan.aFleet().withNodes(2).withSetting("mycelium.cache.scrub.every", "5s").start();
    Files.writeString(
        Files.createDirectories(fleet.work().resolve("script")).resolve("component.yaml"),
        "{component: script, memory: 16 MiB, operations: {main: {command: [echo, done]}}}");
    Files.write(
        fleet.work().resolve("lines"), IntStream.range(0, 130).mapToObj(i -> "n" + i).toList());
    done("publish WORK/script");
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  @Test
  void oldWork_leavesTheJournal_andIsStillExplainedAndProved() throws IOException {
    submitErasable("twice");
    done("schedule add yearly --cron @yearly" + OPERATION);
    done("schedule trigger yearly");
    done("task submit --id first --wait" + OPERATION);
    done("run script main --each-line WORK/lines --job many");
    Instant before = InstantSource.system().instant();
    assertThat(refused("config set journal.retention 1s")).contains("the least is 10s");
    done("config set journal.retention 10s");

    await("a seal", () -> !events("Seal|").isEmpty());
    fleet.killAll();
    fleet.up();
    await(
        "no old work",
        () -> Stream.of("Task|", "Job|", "Item").allMatch(it -> events(it).isEmpty()));
    done("config set journal.retention 1h");

    assertThat(events("Component|")).hasSizeLessThan(150);
    assertThat(done("get tasks") + done("get jobs")).doesNotContain("first", "many");
    assertThat(done("describe schedule yearly")).contains("yearly.manual-1");
    assertThat(refused("describe task first")).contains("audit why task first");
    assertThat(refused("job status many")).contains("audit why job many");
    assertExplained(before);

    done("down");
    assertThat(done("audit verify")).contains("intact");
    fleet.up();
    assertThat(done("get problems")).doesNotContain("backup-old");
    done("config set problems.backup-age 1s");
    await("a backup that is due", () -> done("get problems").contains("backup-old"));
    done("config unset problems.backup-age");
    done("task submit --id first --wait" + OPERATION);
    done("run script main --each-line WORK/lines --job many");
    assertThat(done("audit why task first")).contains("succeeded", "are sealed");
    assertThat(done("audit at now")).contains("job.many.130");
    assertThat(done("audit export WORK/all.export") + done("audit verify WORK/all.export"))
        .contains("intact");

    Path archive = fleet.directory().resolve("archive");
    Files.delete(archive.resolve(names(archive).getFirst()));
    done("backup WORK/backup");
    assertThat(done("restore --check WORK/backup")).contains("events are intact");
    done("down");
    Files.move(fleet.directory(), fleet.work().resolve("lost"));
    done("restore WORK/backup");
    done("journal end-hold");
    fleet.up();
    assertExplained(before);
    done("schedule trigger yearly");

    Path folder = Files.createDirectory(fleet.work().resolve("sealed"));
    done("config set journal.sealed-folder WORK/sealed");
    await("the move", () -> names(fleet.directory().resolve("archive")).isEmpty());
    assertExplained(before);
    assertThat(done("get problems")).doesNotContain("seal", "audit");

    done("backup WORK/later");
    assertThat(done("restore --check WORK/later")).contains("not in the backup but in " + folder);

    submitErasable("twice");
    assertThat(refused("task erase twice")).contains("2 submissions", "--all");
    assertThat(done("task erase twice --all"))
        .contains("erased task twice")
        .doesNotContain("lacks", "missing");

    Path file = folder.resolve(names(folder).getFirst());
    Files.write(file, new byte[1], StandardOpenOption.APPEND);
    await(
        "a repair or a problem",
        () ->
            done("get problems").contains("sealed-file-lost")
                || fleet.verbs().run("audit", "verify").code() == 0);
  }

  private void submitErasable(String task) {
    setErasable(true);
    done("task submit --wait --id " + task + OPERATION);
    setErasable(false);
  }

  private void setErasable(boolean on) {
    done("config set tasks.erasable " + on);
    for (String node : List.of("node-1", "node-2")) {
      await(
          "the setting",
          () -> done("config get tasks.erasable --node " + node).contains("in force"));
    }
  }

  private void assertExplained(Instant before) {
    assertThat(done("audit why task first --at " + before))
        .contains("'operator' submitted task first", "verified and cached", "succeeded");
    assertThat(done("audit why job many --at " + before)).contains("130");
    assertThat(done("audit at " + before)).contains("job.many.130");
    assertThat(done("export --at " + before)).contains("yearly");
    assertThat(done("audit verify")).contains("intact").doesNotContain("left out");
  }

  private static void await(String what, BooleanSupplier holds) {
    Waiting.awaitTrue(what, LIMIT, holds);
  }

  private static List<String> names(Path folder) {
    return Stream.of(Objects.requireNonNull(folder.toFile().list())).sorted().toList();
  }

  private List<LoggedEvent> events(String prefix) {
    try (EventLog log = fleet.openLog()) {
      return log.events(prefix);
    }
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
        .toArray(String[]::new);
  }
}
