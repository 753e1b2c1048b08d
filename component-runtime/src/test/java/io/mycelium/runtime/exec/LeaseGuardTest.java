package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.runtime.confinement.LeaseFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Programs without a supervisor, whose node does nothing when its lease ends. */
@Tag("long-work")
final class LeaseGuardTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final Path root;

  LeaseGuardTest(@TempDir Path root) {
    this.root = root;
  }

  private ProgramFixture node(ProgramSettings.Mode mode, Duration continuation) throws IOException {
    ProgramFixture node = new ProgramFixture(root, mode);
    node.lostAfter = Duration.ZERO;
    node.supervise(continuation, LONG);
    return node;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          OFF      | PT0S | (setsid sleep 600 &); env -i sleep 600 & echo up >&2; wait
          OFF      | PT0S | exec env -i sh -c 'echo up >&2; exec sleep 600'
          OFF      | PT5M | echo up >&2; sleep 600
          REQUIRED | PT5M | echo up >&2; sleep 600
          """)
  void program_isKilledAfterTheLeaseAndItsContinuation_andItsAttemptIsLost(
      ProgramSettings.Mode mode, Duration continuation, String script) throws IOException {
    try (ProgramFixture node = node(mode, continuation)) {
      ProgramFixture.Attempt attempt = node.run(script).whenLogged("up");
      List<ProcessHandle> started = ProcessHandle.current().descendants().toList();

      new LeaseFiles(root.resolve("fleet/leases"))
          .writeForSupervisors(ProcessHandle.current().pid(), Duration.ZERO, continuation);

      assertThat(attempt.text()).contains("its node had no lease");
      assertThat(attempt.result().lost()).isTrue();
      assertThat(node.living()).isEmpty();
      await().atMost(ProgramFixture.SOON).until(() -> started.stream().noneMatch(this::runs));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"OFF", "REQUIRED"})
  void program_withinItsContinuation_succeeds_andItsGuardEnds(ProgramSettings.Mode mode)
      throws IOException {
    try (ProgramFixture node = node(mode, LONG)) {
      node.lease(Duration.ZERO);

      assertThat(node.run("sleep 1.5; echo done").text()).isEqualTo("done\n");
      await()
          .atMost(ProgramFixture.SOON)
          .until(() -> ProcessHandle.current().descendants().noneMatch(this::runs));
    }
  }

  /** A zombie has no command. */
  private boolean runs(ProcessHandle process) {
    return process.info().command().isPresent();
  }
}
