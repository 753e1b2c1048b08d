package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchAttemptTest {
  private static final Duration DAY = Duration.ofDays(1);

  @Test
  void stateFolder_thatAnItemHasFilled_isReportedToTheTask(@TempDir Path root) throws IOException {
    InstantSource clock = InstantSource.system();
    var limits = new FileLimits(1 << 30, 0, DAY, Duration.ZERO);
    var files = new OneDisk(new FileFolder(root.resolve("files"), limits, _ -> 1L << 40, clock));
    var logs = new LogFolder(root.resolve("logs"), new LogSettings(1 << 20, 16 << 20, DAY), clock);
    var store =
        new AttemptStore(root.resolve("attempts"), files, new InputCopies(_ -> 1L << 40, 0));
    var holder = new LeaseHolder(new TaskId("job.j.1-2"), 1);
    var items = List.of(new Batch.Member(1, null), new Batch.Member(2, null));
    AttemptSpec spec =
        Heard.spec(
            holder,
            Batch.json(new Batch("", 60_000, new byte[0], items)),
            List.of(TaskFile.of("in", files.add(Files.write(root.resolve("upload"), new byte[1])))),
            false);
    SlotTasks slot =
        item -> {
          item.listener().tell(new AttemptUpdate.UsedState());
          boolean isFirst = item.task().value().endsWith(".1");
          return RunningTask.ended(
              AttemptResult.succeeded(new byte[0]).having(isFirst ? HiddenInput.STATE : null));
        };

    Heard heard = new Heard(spec, StoredAttempt.Inputs.LINKED, store, logs.open(holder), slot);

    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> heard.end.isDone() && Files.notExists(store.folderOf(holder)));
    assertThat(heard.updates).contains(new AttemptUpdate.UsedState());
    assertThat(heard.result().hiddenInput()).isEqualTo(HiddenInput.STATE);
  }
}
