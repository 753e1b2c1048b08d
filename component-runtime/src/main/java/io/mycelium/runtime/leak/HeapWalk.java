package io.mycelium.runtime.leak;

import io.mycelium.runtime.OwnCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Analyzes heap dumps in a child JVM with its own memory and time limits, one at a time. */
final class HeapWalk implements AutoCloseable {
  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final int MAX_OUTPUT_BYTES = 1 << 20;

  private final Path output;
  private final Duration limit;
  private final int heapMegabytes;
  private boolean closed;
  private @Nullable Process child;

  /**
   * Creates the analyzer without starting a child.
   *
   * @param output the file that takes the child's output while it runs
   * @param limit how long the child may take
   * @param heapMegabytes the child's heap
   */
  HeapWalk(Path output, Duration limit, int heapMegabytes) {
    this.output = output;
    this.limit = limit;
    this.heapMegabytes = heapMegabytes;
  }

  /** The result of an analysis. */
  sealed interface Answer {
    /** The lines that the child has printed, each split at its tab into key and value. */
    record Lines(Map<String, String> lines) implements Answer {}

    /** The analysis has failed for this reason. */
    record Failed(String reason) implements Answer {}
  }

  /** Analyzes a dump; the question has the form that {@link HeapWalkMain} reads. Blocks. */
  Answer of(Path dump, List<String> question) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command(dump, question))
            .redirectOutput(output.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    hold(process);
    try {
      // A child ends by itself after its limit; this is for one that can't even do that.
      if (!process.waitFor(limit.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)) {
        return failed("did not finish");
      }
      if (process.exitValue() != 0) {
        return failed("exited with " + process.exitValue());
      }
      try (InputStream lines = Files.newInputStream(output)) {
        byte[] read = lines.readNBytes(MAX_OUTPUT_BYTES);
        return new Answer.Lines(parse(new String(read, StandardCharsets.UTF_8)));
      }
    } finally {
      process.destroyForcibly();
      hold(null);
      Files.deleteIfExists(output);
    }
  }

  private Answer failed(String how) {
    return new Answer.Failed(
        "its analysis %s: its limits are %s and %d MB of heap"
            .formatted(how, limit, heapMegabytes));
  }

  private synchronized void hold(@Nullable Process process) {
    child = process;
    if (closed && process != null) {
      process.destroyForcibly();
    }
  }

  private List<String> command(Path dump, List<String> question) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx%dm".formatted(heapMegabytes),
                // Nearly all of the child's heap is a few large, long-lived tables.
                "-Xmn32m",
                "-XX:+UseSerialGC",
                "-cp",
                OwnCode.of(HeapWalk.class, output.resolveSibling("runtime.jar")).toString(),
                HeapWalkMain.class.getName(),
                dump.toString(),
                Long.toString(limit.toSeconds())));
    command.addAll(question);
    return command;
  }

  private static Map<String, String> parse(String lines) {
    Map<String, String> parsed = new LinkedHashMap<>();
    for (String line : lines.lines().toList()) {
      int tab = line.indexOf('\t');
      if (tab > 0) {
        parsed.put(line.substring(0, tab), line.substring(tab + 1));
      }
    }
    return parsed;
  }

  /** Ends the running child, and any that starts later. */
  @Override
  public synchronized void close() {
    closed = true;
    if (child != null) {
      child.destroyForcibly();
    }
  }
}
