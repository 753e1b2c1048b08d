package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.LOG;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskEvent.LogKept;
import org.junit.jupiter.api.Test;

final class KeptFilesTest {
  private static final TaskFile STDOUT = TaskFile.of(KeptFiles.STDOUT, Tasks.BOOK.content());

  /** The first attempt is lost, and the second runs. */
  private final TaskModel task = TaskModel.running(Tasks.search()).lose().placeOn(node(2)).start();

  private void keep(long attempt, TaskFile file) {
    task.decide(state -> KeptFiles.keep(state, attempt, file));
  }

  @Test
  void log_ofAnAttemptThatIsOver_isRecordedOnce_andThatOfARunningOneNotYet() {
    keep(1, LOG);
    keep(1, LOG);
    keep(2, LOG);

    assertThat(task.events).filteredOn(LogKept.class::isInstance).containsOnly(new LogKept(1, LOG));
    assertThat(KeptFiles.keep(task.state, 1, LOG)).isEmpty();
    assertThat(KeptFiles.keep(task.lose().state, 2, LOG)).containsExactly(new LogKept(2, LOG));
  }

  @Test
  void standardOutput_isRecordedOnceAfterItsLog_andTheLogStaysLast() {
    keep(1, STDOUT);
    assertThat(task.attempting().order().logs()).isEmpty();

    keep(1, LOG);
    task.report(new RunnerReport.Succeeded(TASK, 2, new byte[0], Tasks.FILES));
    keep(1, STDOUT);

    assertThat(KeptFiles.keep(task.state, 1, STDOUT)).isEmpty();
    assertThat(task.ended().order().logs())
        .containsExactly(new LogKept(2, LOG), new LogKept(1, STDOUT), new LogKept(1, LOG));
  }
}
