package io.mycelium.runtime.health;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.context.SlotDirectory;
import io.mycelium.runtime.mask.MaskFile;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs one check of an attempt. Blocks. */
record HealthProbe(
    HealthCheck check, AttemptSpec attempt, Function<AttemptSpec, RunningTask> slot) {
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
  private static final int STATUS_BYTES = "HTTP/1.1 200".length();
  private static final Duration SKIP_LIMIT = Duration.ofMillis(200);
  private static final int MAX_PROBLEM_LENGTH = 200;

  /**
   * Why the check has failed; empty if it has passed.
   *
   * @throws RejectedExecutionException if the slot has no room for the check
   */
  String problem() throws InterruptedException {
    try {
      return switch (check.kind()) {
        case HTTP, TCP -> connect();
        case COMMAND -> run(attempt.operation());
        case OPERATION -> run(check.target().getFirst());
      };
    } catch (SocketTimeoutException | TimeoutException e) {
      return "the check took longer than " + check.timeout();
    } catch (ConnectException e) {
      return "nothing listens on the attempt's port, 127.0.0.1:" + attempt.port();
    } catch (IOException | ExecutionException e) {
      return "the check failed: " + e.getMessage();
    }
  }

  private String connect() throws IOException {
    Deadline end = Deadline.after(check.timeout());
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(AttemptPorts.LOOPBACK, attempt.port()), millis(end));
      if (socket.getLocalPort() == attempt.port()) {
        // TCP lets a socket connect to itself. A reset frees the port at once.
        socket.setSoLinger(true, 0);
        throw new ConnectException();
      }
      return check.kind() == HealthCheck.Kind.TCP ? "" : get(socket, end);
    }
  }

  private String get(Socket socket, Deadline end) throws IOException {
    String request = "GET " + check.target().getFirst();
    String head =
        String.join(
            "\r\n",
            request + " HTTP/1.1",
            "Host: 127.0.0.1:" + attempt.port(),
            "User-Agent: mycelium-health",
            "Connection: close",
            "",
            "");
    socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
    socket.setSoTimeout(millis(end));
    Matcher status =
        STATUS.matcher(
            new String(
                socket.getInputStream().readNBytes(STATUS_BYTES), StandardCharsets.US_ASCII));
    if (!status.matches()) {
      return request + " got no HTTP answer";
    }
    skipAnswer(socket);
    return status.group(1).matches("[23]..") ? "" : request + " got the status " + status.group(1);
  }

  /** Servers log an error if a client closes before the end of their answer. */
  private static void skipAnswer(Socket socket) {
    Deadline end = Deadline.after(SKIP_LIMIT);
    byte[] buffer = new byte[8192];
    try {
      do {
        socket.setSoTimeout(millis(end));
      } while (socket.getInputStream().read(buffer) >= 0 && !end.isOver());
    } catch (IOException ignored) {
      // The status has decided the check.
    }
  }

  private static int millis(Deadline end) {
    return Math.clamp(end.left().toMillis(), 1, Integer.MAX_VALUE);
  }

  private String run(String operation)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Path own = attempt.folders().root();
    // Beside the attempt's folder, because a check may end after the attempt.
    Path folder = Files.createTempDirectory(own.resolveSibling(""), "check-");
    CompletableFuture<?> ended = CompletableFuture.completedFuture(null);
    try {
      RunningTask running = slot.apply(attempt.check(operation, new AttemptFolders(folder)));
      ended = running.result();
      return await(running);
    } finally {
      var _ = ended.thenRun(() -> new SlotDirectory(folder, 0).delete());
    }
  }

  private String await(RunningTask running)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    try {
      return switch (running.outcome().get(check.timeout().toMillis(), TimeUnit.MILLISECONDS)) {
        case TaskOutcome.Succeeded _ -> "";
        case TaskOutcome.Cancelled _ -> "the check was cancelled";
        case TaskOutcome.Failed(String reason) ->
            "the check failed: "
                + FailureText.cut(
                    masked(reason).lines().findFirst().orElse(""), MAX_PROBLEM_LENGTH);
      };
    } finally {
      running.cancel();
    }
  }

  /** The slot masks only the secrets that it has read, and so not those of an adopted program. */
  private String masked(String text) throws IOException {
    return attempt.resumes() ? new MaskFile(attempt.folders().root()).read().apply(text) : text;
  }
}
