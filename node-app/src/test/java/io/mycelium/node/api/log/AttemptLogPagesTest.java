package io.mycelium.node.api.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import io.mycelium.node.api.task.TaskAttempts;
import io.mycelium.node.log.LogReader;
import io.mycelium.node.log.LogSources;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AttemptLogPagesTest {
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));

  /** A fleet in which no node has a log. */
  private record Empty(boolean expired) implements LogSources {
    @Override
    public Answer ask(NodeId node, LeaseHolder attempt, long sizeBytes, LogReader.Filter filter) {
      return new Answer.Absent();
    }

    @Override
    public Answer readCopy(StoredFile log, LogReader.Filter filter) {
      return new Answer.Absent();
    }

    @Override
    public Set<NodeId> reachable() {
      return Set.of(NODE);
    }

    @Override
    public boolean isExpired(Instant ended) {
      return expired;
    }
  }

  private static String notice(boolean expired) {
    TaskFile copy = new TaskFile("log", 1, Digest.of(new byte[1]));
    AttemptLogPages pages = new AttemptLogPages(new Empty(expired), () -> NodeNames.NONE);

    return pages
        .read(
            new TaskId("t"),
            new TaskAttempts.Attempt(1, NODE, true, Instant.EPOCH, copy, null),
            new LogReader.Filter(0, 0, 0, ""))
        .items()
        .getFirst()
        .as(LogLineFacts.class)
        .line();
  }

  @Test
  void missingLog_isBlamedOnTheRetention_onlyIfThatIsOver() {
    assertThat(notice(true)).contains("mycelium.files.retention");
    assertThat(notice(false)).contains("a backup holds no logs").doesNotContain("files.retention");
  }
}
