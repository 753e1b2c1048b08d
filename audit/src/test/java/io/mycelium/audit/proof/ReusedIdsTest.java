package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The origin of a file whose task's id was used again after sealing. */
final class ReusedIdsTest {
  private static final TaskId TASK = new TaskId("twice");
  private static final NodeId NODE = new NodeId("a".repeat(64));

  @Test
  void file_ofTheEarlierTask_isExplainedByThatTask(@TempDir Path journal, @TempDir Path node)
      throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      TaskFile earlier = run(log, "1.0.0");
      log.seal(LogSealer.FILE_BYTES);
      var _ = log.free();
      TaskFile later = run(log, "2.0.0");
      log.seal(LogSealer.FILE_BYTES);
      Path export = log.export();

      for (boolean ofExport : List.of(false, true)) {
        Function<TaskFile, String> why =
            file -> {
              try (JournalReader all =
                  ofExport
                      ? ExportReader.open(export)
                      : new ArchivedJournal(log.proof().withSealed(Instant.MAX), node)) {
                return new JournalAudit(all, () -> ReleaseLog.rootedIn(SignedLog.TRUST.root()))
                    .answer(new AuditQuery.WhyFile(file.digest().hex(), log.now(), true), _ -> {})
                    .toString();
              }
            };
        assertThat(why.apply(earlier))
            .contains("which ran c@1.0.0", "A later task")
            .doesNotContain("2.0.0");
        assertThat(why.apply(later)).contains("which ran c@2.0.0").doesNotContain("A later task");
      }
      for (List<String> limit : List.of(List.<String>of(), List.of("c"))) {
        Principal asker = new Principal("olga", Role.VIEWER, limit, "");
        try (JournalReader all = new ArchivedJournal(log.proof().withSealed(Instant.MAX), node)) {
          var query = new AuditQuery.Attest(true, earlier.digest().hex(), true, true, asker);
          assertThat(
                  new JournalAudit(all, () -> ReleaseLog.rootedIn(SignedLog.TRUST.root()))
                      .answer(query, _ -> {})
                      .toString())
              .contains("c@1.0.0")
              .doesNotContain("2.0.0");
        }
      }
    }
  }

  @Test
  void proof_ofAnUpload_tellsALimitedTokenNothingOfItsEarlierMaker(
      @TempDir Path journal, @TempDir Path node) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      List<TaskFile> upload = List.of(run(log, "1.0.0"));
      log.seal(LogSealer.FILE_BYTES);
      var _ = log.free();
      var _ = run(log, "2.0.0");
      Work work =
          new Work(
              "sum",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1),
              upload,
              Scheduling.NONE);
      ComponentId shop = new ComponentId("shop");
      var body = new NetworkTask.RunComponent(shop, VersionRange.ANY, work);
      Cause cause = Cause.of("bob", "submit");
      log.append("own", new TaskEvent.Submitted(new TaskId("own"), body, Envelope.GENESIS, cause));
      log.append("own", new TaskEvent.Placed(1, NODE, 1, List.of()));
      Lease lease = new Lease(new TaskId("own"), 1, NODE, shop, Version.parse("1.0.0"), 1, 1, 1);
      log.append("own", new TaskEvent.Running(1, List.of(lease)));
      log.append("own", new TaskEvent.Succeeded(1, new byte[1]));

      Principal asker = new Principal("bob", Role.VIEWER, List.of("shop"), "");
      try (JournalReader all = new ArchivedJournal(log.proof().withSealed(Instant.MAX), node)) {
        assertThat(
                new JournalAudit(all, () -> ReleaseLog.rootedIn(SignedLog.TRUST.root()))
                    .answer(new AuditQuery.Attest(false, "own", true, true, asker), _ -> {})
                    .toString())
            .contains("gaps=[the log lacks the release shop@1.0.0]");
      }
    }
  }

  private static TaskFile run(SignedLog log, String version) {
    TaskFile output =
        TaskFile.of("out", InlineFiles.identify(version.getBytes(StandardCharsets.UTF_8)));
    Lease lease = new Lease(TASK, 1, NODE, new ComponentId("c"), Version.parse(version), 1, 1, 1);
    log.begin(TASK.value());
    log.append(TASK.value(), new TaskEvent.Running(1, List.of(lease)));
    log.append(
        TASK.value(),
        new TaskEvent.Succeeded(1, new byte[0], new AttemptFiles(List.of(output), null)));
    return output;
  }
}
