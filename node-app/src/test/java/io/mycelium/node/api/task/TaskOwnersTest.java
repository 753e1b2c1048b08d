package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.api.TaskId;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TaskOwnersTest {
  private static final String STEP = "step.0123456789012345678901234567890123456789.1";

  @ParameterizedTest
  @CsvSource({
    "job.both.1, job, '', true, jobs/both",
    "job.both.1, submit, '', true, ''",
    "job.daily.manual-1.2, job, '', false, jobs/daily.manual-1 schedules/daily",
    "daily.manual-1, schedule, '', true, schedules/daily",
    "service.web.3, reconcile, '', true, services/web",
    "resident.db.1, reconcile, '', true, residents/db",
    STEP + ", step, run-7 request, true, tasks/run-7",
    STEP + ", step, job.both request, true, jobs/both",
    STEP + ", step, run-7 request, false, ''"
  })
  void owners_followFromTheIdAndItsCause(
      String task, String command, String trace, boolean seesAll, String owners) {
    assertThat(
            TaskOwners.of(new TaskId(task), new Cause("ada", command, null, trace), seesAll)
                .map(owner -> owner.kind() + "/" + owner.owner())
                .collect(Collectors.joining(" ")))
        .isEqualTo(owners);
  }
}
