package io.mycelium.node.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Openness;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenTaskFilesTest {
  @Test
  void files_ofAWaitingTask_includeThoseOfItsPredecessors(@TempDir Path directory) {
    TaskFile own = new TaskFile("own", 1, Digest.of(new byte[] {1}));
    TaskFile inherited = new TaskFile("a/out", 1, Digest.of(new byte[] {2}));
    Work work =
        new Work(
            "run",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1),
            List.of(own),
            TaskOptionTable.scheduling(Map.of("after", "a,b")));
    NetworkTask body = new NetworkTask.RunComponent(new ComponentId("c"), VersionRange.ANY, work);
    Cause cause = Cause.of("ada", "submit");
    List<TaskEvent> events =
        List.of(
            new TaskEvent.Submitted(new TaskId("t"), body, own.digest(), cause),
            new TaskEvent.PredecessorSucceeded(new TaskId("a"), List.of(inherited)));
    try (JournalServer server = JournalServer.start(directory.resolve("journal"), 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      Audited<String> head = Audited.empty("Task|t", "");
      for (TaskEvent event : events) {
        Envelope next =
            head.seal(
                TaskActor.EVENTS.encode(event),
                HybridTime.next(Instant.EPOCH, head.time()),
                1,
                cause);
        var _ = store.events().append(List.of(NewEvent.sealed(next, "E")), Openness.OPENED).join();
        head = Audited.at(next, "");
      }

      assertThat(new OpenTaskFiles(store.reader(), _ -> new byte[0]).get())
          .contains(Set.of(own.digest(), inherited.digest()));
    }
  }
}
