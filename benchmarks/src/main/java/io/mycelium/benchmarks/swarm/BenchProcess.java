package io.mycelium.benchmarks.swarm;

import io.mycelium.cli.startup.RunFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A process that takes part in a race, and speaks the protocol of this package. */
final class BenchProcess implements AutoCloseable {
  private static final Duration READY_LIMIT = Duration.ofMinutes(5);
  private static final Duration REST_LIMIT = Duration.ofMinutes(1);
  private static final long LOOK_AGAIN_MS = 250;
  private static final long LOOK_SOON_MS = 50;
  private static final double AT_REST_SECONDS = 0.015;
  private static final int TICKS_PER_SECOND = 100;

  /** The position in /proc/PID/stat, after the name, of its own times and its ended children's. */
  private static final int FIRST_TIME = 11;

  private static final int TIMES = 4;

  private record Line(String text, long nanos) {}

  private final String name;
  private final Path log;
  private final Process process;
  private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
  private double seenCpuSeconds;
  private long bytes;
  private boolean ended;

  /**
   * Starts the process.
   *
   * @param log takes its standard error
   */
  BenchProcess(String name, List<String> command, Path log) throws IOException {
    this.name = name;
    this.log = log;
    this.process = new ProcessBuilder(command).redirectError(log.toFile()).start();
    Thread.ofPlatform().daemon().name("racer-" + name).start(this::read);
  }

  private void read() {
    try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        long now = System.nanoTime();
        if (line.startsWith("at ")) {
          at(Long.parseLong(line.substring("at ".length())));
        } else {
          lines.add(new Line(line, now));
        }
      }
    } catch (IOException e) {
      lines.add(new Line("failed " + e, System.nanoTime()));
    }
    lines.add(new Line("failed it ended", System.nanoTime()));
    end();
  }

  private Line await(String word, Duration limit) {
    try {
      Line line = lines.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (line != null && (line.text() + " ").startsWith(word + " ")) {
        return new Line(line.text().substring(word.length()).strip(), line.nanos());
      }
      throw new RunFailedException(
          "%s did not report '%s' within %s, but '%s': %s"
              .formatted(
                  name,
                  word,
                  limit,
                  line == null ? "nothing" : line.text(),
                  Files.readString(log)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    } catch (IOException e) {
      throw new RunFailedException("cannot read " + log, e);
    }
  }

  /** Waits until the process can begin; returns its card. */
  String ready() {
    return await("ready", READY_LIMIT).text();
  }

  /**
   * Waits at most a minute until all processes are nearly idle. A JVM keeps compiling for seconds
   * after a race, and would take the processors from the next.
   */
  static void rest(List<BenchProcess> racers) {
    long end = System.nanoTime() + REST_LIMIT.toNanos();
    List<BenchProcess> busy = new ArrayList<>(racers);
    while (!busy.isEmpty() && System.nanoTime() < end) {
      busy.forEach(racer -> racer.seenCpuSeconds = racer.cpuSeconds());
      busy.getFirst().awaitEnd(LOOK_AGAIN_MS);
      busy.removeIf(racer -> racer.cpuSeconds() - racer.seenCpuSeconds <= AT_REST_SECONDS);
    }
  }

  /** Polls until a condition is true that the process does not report. */
  void workUntil(String what, BooleanSupplier isTrue) {
    long end = System.nanoTime() + READY_LIMIT.toNanos();
    while (!isTrue.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new RunFailedException("%s has not %s in %s".formatted(name, what, READY_LIMIT));
      }
      awaitEnd(LOOK_SOON_MS);
    }
  }

  private void awaitEnd(long limitMs) {
    try {
      if (process.waitFor(limitMs, TimeUnit.MILLISECONDS)) {
        throw new RunFailedException(name + " ended early");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    }
  }

  /** Lets the process begin. */
  void go(List<String> cards) {
    say("go " + String.join(" ", cards));
  }

  /** Gives a Mycelium process its role in the next race. */
  BenchProcess enter(List<String> role) {
    say("enter " + String.join("\t", role));
    return this;
  }

  /** Waits until a Mycelium process has closed its cache and its connections. */
  void leave() {
    say("leave");
    await("left", READY_LIMIT);
  }

  private void say(String line) {
    try {
      Writer input = process.outputWriter(StandardCharsets.UTF_8);
      input.write(line + "\n");
      input.flush();
    } catch (IOException e) {
      throw new RunFailedException(name + " no longer reads its input", e);
    }
  }

  /**
   * The final report of a process.
   *
   * @param nanos the time of the report
   * @param figures the process's own counters
   */
  record Done(long nanos, Map<String, Long> figures) {}

  /** Waits until the process has the whole file. */
  Done done(Duration limit) {
    Line line = await("done", limit);
    Map<String, Long> figures = new HashMap<>();
    for (String figure : line.text().split(" ", -1)) {
      int sign = figure.indexOf('=');
      if (sign > 0) {
        figures.put(figure.substring(0, sign), Long.parseLong(figure.substring(sign + 1)));
      }
    }
    return new Done(line.nanos(), figures);
  }

  private synchronized void end() {
    ended = true;
    notifyAll();
  }

  private synchronized void at(long now) {
    bytes = now;
    notifyAll();
  }

  /** Waits until the process has this many bytes; returns how many it has. */
  synchronized long awaitBytes(long wanted) throws InterruptedException {
    long end = System.nanoTime() + READY_LIMIT.toNanos();
    while (bytes < wanted) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (ended || left <= 0) {
        throw new RunFailedException(
            "%s has %d of %d bytes and %s"
                .formatted(name, bytes, wanted, ended ? "ended" : "got no more"));
      }
      wait(left);
    }
    return bytes;
  }

  /** The processor time of the process and its descendants. */
  double cpuSeconds() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .mapToDouble(BenchProcess::cpuSeconds)
        .sum();
  }

  private static double cpuSeconds(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "))
              .skip(FIRST_TIME)
              .limit(TIMES)
              .mapToDouble(Double::parseDouble)
              .sum()
          / TICKS_PER_SECOND;
    } catch (IOException ended) {
      return 0;
    }
  }

  /** Kills the process and its descendants, and waits until it is gone. */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
