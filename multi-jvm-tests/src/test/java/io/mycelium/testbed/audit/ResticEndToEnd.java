package io.mycelium.testbed.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.FileTree;
import io.mycelium.machine.backup.BackupPlan;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The manual's commands for restic, and a recovery from a repository and a folder that others use
 * too.
 */
@Tag("years")
final class ResticEndToEnd {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String WORK = "mycelium run keeper main --file book.txt --id ";

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  private final Fleet fleet = FLEET.fleet();
  private final Path work = fleet.work();
  private final Path served = work.resolve("srv");

  @Test
  void fleet_withSealedEventsFilesAndASecret_comesBackFromTheRepository() throws Exception {
    Files.writeString(work.resolve("password"), "a long phrase\n");
    Files.writeString(work.resolve("book.txt"), "plain words");
    Files.writeString(
        Files.createDirectory(work.resolve("keeper")).resolve("component.yaml"),
        """
        component: keeper
        operations:
          main:
            command: [sh, -c, 'cat $MYCELIUM_INPUTS/* $MYCELIUM_SECRETS/* >$MYCELIUM_OUTPUTS/both']
        """);
    manual("once");
    shareTheFolderAndTheRepository();
    shell("mycelium publish keeper; printf ' and more' | mycelium secret set keeper word");
    shell(WORK + "old");
    shell("mycelium config set journal.sealed-folder " + served.resolve("sealed"));
    shell("mycelium config set journal.retention 10s");
    Waiting.awaitTrue("the seal of the old task", LIMIT, this::isOldTaskSealed);
    shell("mycelium config set journal.retention 1h");
    shell(WORK + "new");
    manual("nightly");
    assertThat(shell("grep -rlF 'plain words' srv/backups repository || true"))
        .contains("srv/backups")
        .doesNotContain("repository");

    shell("restic backup --host other --tag mycelium book.txt");
    assertThat(shell("restic snapshots --compact | grep -c 2025-06-01"))
        .isEqualToIgnoringWhitespace("6");
    assertThat(run(commands("fetch")).output()).contains("has survived");

    shell("mycelium down");
    Path own = BackupPlan.read(fleet.directory()).orElseThrow().place();
    FileTree.delete(fleet.directory());
    FileTree.delete(served);
    Files.createDirectory(served);
    manual("fetch");
    assertThat(run(commands("recovery")).output()).contains("2 machines", own.toString());
    assertThat(fleet.directory()).doesNotExist();
    shell(commands("recovery").replace("backups=" + served.resolve("backups"), "backups=" + own));
    shell("mycelium journal end-hold");

    shell("mycelium task output new --output-dir kept; " + WORK + "later --output-dir again");
    assertThat(work.resolve("kept/both")).hasContent("plain words and more");
    assertThat(work.resolve("again/both")).hasContent("plain words and more");
    assertThat(shell("mycelium audit why task old")).contains("succeeded");
    assertThat(shell("mycelium audit verify")).contains("intact").doesNotContain("left out");
    shell("touch keeper/more; mycelium publish keeper");
    manual("nightly");
    assertThat(shell("restic snapshots --compact | grep -c 2025-06-01"))
        .isEqualToIgnoringWhitespace("6");
  }

  /** Each series has two snapshots of one day, which the manual's policy would thin out. */
  private void shareTheFolderAndTheRepository() throws IOException, InterruptedException {
    shell(
        """
        mycelium restore '%s' --data other
        mycelium backup-schedule set srv/backups --data other
        for series in '--host mail' '--tag mail' '--host other --tag mycelium'; do
          for hour in 01 02; do restic backup $series --time "2025-06-01 $hour:00:00" book.txt; done
        done\
        """
            .formatted(fleet.projectHome().resolve("compatibility/0.4.0/fleet.backup")));
  }

  private boolean isOldTaskSealed() {
    try (EventLog log = fleet.openLog()) {
      return log.events("Task|old").isEmpty()
          && Objects.requireNonNull(served.resolve("sealed").toFile().list()).length > 0;
    }
  }

  private void manual(String block) throws IOException, InterruptedException {
    shell(commands(block));
  }

  private String commands(String block) throws IOException {
    String commands =
        Tutorial.read(fleet.projectHome().resolve("docs/operating/backup.md")).blocks().stream()
            .filter(each -> each.argument().equals(block))
            .findFirst()
            .orElseThrow()
            .text();
    return commands.replace("/srv/mycelium", served.toString()).strip() + " || exit 1";
  }

  private String shell(String commands) throws IOException, InterruptedException {
    Shell.Ended ended = run(commands);
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }

  private Shell.Ended run(String commands) throws IOException, InterruptedException {
    return new Guide(fleet)
        .shell()
        .run(
            """
                cd "$WORK"
                export RESTIC_REPOSITORY="$WORK/repository" RESTIC_PASSWORD_FILE="$WORK/password"
                export RESTIC_CACHE_DIR="$WORK/cache" LOST_HOST="$(uname -n)" LC_ALL=C
                %s
                cd "$WORK"\
                """
                .formatted(commands));
  }
}
