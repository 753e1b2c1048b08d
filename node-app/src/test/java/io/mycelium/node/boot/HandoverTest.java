package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Deadline;
import io.mycelium.machine.warden.HandoverReport;
import io.mycelium.machine.warden.ProcessMark;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HandoverTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static String warning(Runnable work, List<?> remaining, Duration limit) {
    return Handover.run(
            List.of(new Handover.Part("release", work, () -> remaining)),
            Deadline.after(limit),
            () -> true,
            _ -> {})
        .warning();
  }

  @Test
  void run_withNothingLeft_saysNothing() {
    assertThat(warning(() -> {}, List.of(), LONG)).isEmpty();
  }

  @Test
  void run_thatHangs_endsAtTheLimit_andNamesWhatRemains() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();

    assertThat(warning(answer::join, IntStream.range(0, 12).boxed().toList(), Duration.ZERO))
        .contains("the releases 0, 1,", "9 and 2 more", "mycelium up");
    answer.complete(true);
  }

  @Test
  void run_thatFails_givesNoAllClear() {
    Runnable failing =
        () -> {
          throw new IllegalStateException("the disk fails");
        };

    assertThat(warning(failing, List.of(), LONG)).contains("did not finish");
  }

  @Test
  void report_ofAnEarlierProcess_isIgnored(@TempDir Path node) {
    HandoverReport report = HandoverReport.of("", "left");
    report.write(node);

    assertThat(HandoverReport.read(node, report.process())).contains(report);
    assertThat(HandoverReport.read(node, new ProcessMark(report.process().pid(), "later")))
        .isEmpty();
  }
}
