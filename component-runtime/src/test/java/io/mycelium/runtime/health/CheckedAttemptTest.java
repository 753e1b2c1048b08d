package io.mycelium.runtime.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.mask.MaskFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckedAttemptTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final TaskId TASK = new TaskId("checked");

  private final List<AttemptUpdate.Checked> heard = new CopyOnWriteArrayList<>();
  private final AtomicBoolean paused = new AtomicBoolean();

  @TempDir private Path temp;

  private record Run(CompletableFuture<AttemptResult> result, AtomicBoolean paused)
      implements RunningTask {
    @Override
    public boolean wasPausedWithin(Duration time) {
      return paused.get();
    }

    @Override
    public void cancel() {
      result.complete(AttemptResult.CANCELLED);
    }
  }

  private RunningTask start(
      HealthCheck.Kind kind,
      List<String> target,
      Duration startTimeout,
      Supplier<TaskOutcome> checks) {
    return CheckedAttempt.start(
        call ->
            new Run(
                call.isCheck()
                    ? CompletableFuture.completedFuture(AttemptResult.of(checks.get()))
                    : new CompletableFuture<>(),
                paused),
        AttemptSpec.of(TASK, 1, "serve", new byte[0])
            .reportingTo(update -> heard.add((AttemptUpdate.Checked) update))
            .in(new AttemptFolders(temp.resolve("attempt"))),
        new HealthCheck(kind, target, SHORT, SOON, startTimeout));
  }

  @Test
  void attempt_thatNeverListens_fails_andFreesItsPort() {
    RunningTask attempt = start(HealthCheck.Kind.TCP, List.of(), SHORT, TaskOutcome.Cancelled::new);

    assertThat(attempt.outcome())
        .succeedsWithin(SOON)
        .asString()
        .contains("[unhealthy]", "start-timeout", "nothing listens");
    assertThat(AttemptPorts.of(TASK)).isEmpty();
  }

  @Test
  void onlyThreeFailuresInARow_endAHealthyAttempt() {
    Iterator<Boolean> passes =
        List.of(false, true, false, false, true, false, false, false).iterator();
    RunningTask attempt =
        start(
            HealthCheck.Kind.OPERATION,
            List.of("check"),
            SOON,
            () ->
                passes.next()
                    ? new TaskOutcome.Succeeded(new byte[0])
                    : new TaskOutcome.Failed("stuck"));

    assertThat(attempt.outcome())
        .succeedsWithin(SOON)
        .asString()
        .contains("3 health checks in a row", "stuck");
    assertThat(passes).isExhausted();
    assertThat(heard).extracting(AttemptUpdate.Checked::healthy).endsWith(false, true, false);
    assertThat(temp.toFile().list()).containsExactly("attempt");
  }

  @Test
  void check_ofAnAdoptedProgram_isMaskedByTheAttemptsSecrets() throws Exception {
    AttemptFolders folders = new AttemptFolders(temp.resolve("attempt"));
    new MaskFile(folders.root()).write(List.of("made-up-token".getBytes(StandardCharsets.UTF_8)));
    TaskOutcome failed = new TaskOutcome.Failed("bad made-up-token");

    var terms = new AttemptSpec.Adoption(true, Duration.ZERO, null);
    var adopted =
        new AttemptSpec.Options(
            List.of(), false, false, true, "", AttemptSpec.Claim.NONE, null, terms);

    HealthProbe probe =
        new HealthProbe(
            new HealthCheck(HealthCheck.Kind.OPERATION, List.of("check"), SHORT, SOON, SOON),
            AttemptSpec.of(TASK, 1, "serve", new byte[0], adopted).in(folders),
            _ -> new Run(CompletableFuture.completedFuture(AttemptResult.of(failed)), paused));

    assertThat(probe.problem()).isEqualTo("the check failed: bad ***");
  }

  @Test
  void http_needsAGoodStatus_andACancellationIsNoFailure() throws IOException {
    RunningTask attempt =
        start(HealthCheck.Kind.HTTP, List.of("/up"), SOON, TaskOutcome.Cancelled::new);
    AtomicInteger status = new AtomicInteger(503);
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(AttemptPorts.LOOPBACK, AttemptPorts.of(TASK).orElseThrow()), 0);
    server.createContext(
        "/up", exchange -> exchange.sendResponseHeaders(status.getAndSet(204), -1));
    server.start();
    try {
      await().atMost(SOON).until(() -> heard.getLast().healthy());
    } finally {
      attempt.cancel();
      server.stop(0);
    }

    assertThat(heard)
        .extracting(AttemptUpdate.Checked::problem)
        .endsWith("GET /up got the status 503", "");
    assertThat(attempt.outcome()).isCompletedWithValue(new TaskOutcome.Cancelled());
  }

  @Test
  void checksDuringAPause_doNotCount() {
    Iterator<String> states =
        List.of("paused", "well", "stuck", "paused", "stuck", "stuck").iterator();
    RunningTask attempt =
        start(
            HealthCheck.Kind.OPERATION,
            List.of("check"),
            SHORT,
            () -> {
              String state = states.next();
              paused.set(state.equals("paused"));
              return state.equals("well")
                  ? new TaskOutcome.Succeeded(new byte[0])
                  : new TaskOutcome.Failed(state);
            });

    assertThat(attempt.outcome())
        .succeedsWithin(SOON)
        .asString()
        .contains("3 health checks in a row");
    assertThat(states).isExhausted();
    assertThat(heard).noneMatch(health -> health.problem().contains("paused"));
  }
}
