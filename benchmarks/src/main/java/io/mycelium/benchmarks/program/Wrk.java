package io.mycelium.benchmarks.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One run of the HTTP load generator {@code wrk} against a port on loopback. */
final class Wrk implements AutoCloseable {
  private static final Pattern FAILURES =
      Pattern.compile("(?:connect|read|write|timeout|responses:) (\\d+)");

  /** {@code failed} counts socket errors, answers later than 10 s, and statuses from 400 on. */
  record Result(double requests, double perSecond, double failed) {}

  private final Process process;

  Wrk(int port, int connections, Duration time) throws IOException {
    String command =
        "wrk -t1 -c%d -d%ds --timeout 10s http://127.0.0.1:%d/"
            .formatted(connections, time.toSeconds(), port);
    this.process = new ProcessBuilder(command.split(" ")).redirectErrorStream(true).start();
  }

  /** Waits for the end of the run. */
  Result result() throws IOException {
    return parse(new String(process.getInputStream().readAllBytes(), UTF_8));
  }

  /** Ends the run early; wrk prints its figures only after SIGINT. */
  Result stop() throws IOException, InterruptedException {
    if (!process.isAlive()) {
      throw new RunFailedException("wrk has ended too early: " + result());
    }
    new ProcessBuilder("sh", "-c", "kill -INT " + process.pid()).start().waitFor();
    return result();
  }

  static Result parse(String output) {
    Matcher totals =
        Pattern.compile("(?s) ([1-9]\\d*) requests in .*Requests/sec: +([\\d.]+)").matcher(output);
    if (!totals.find()) {
      throw new RunFailedException("wrk got no answer: " + output);
    }
    return new Result(
        Double.parseDouble(totals.group(1)),
        Double.parseDouble(totals.group(2)),
        FAILURES
            .matcher(output)
            .results()
            .mapToDouble(each -> Double.parseDouble(each.group(1)))
            .sum());
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
