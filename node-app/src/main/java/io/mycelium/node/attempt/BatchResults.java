package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.job.BatchTasks;
import io.mycelium.api.FileNames;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.exec.StdoutFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The outcomes, output files and log lines of a batch's items, within the limits of one task. */
final class BatchResults {
  /** With one more result and the names of 1,000 outputs, the task's last event still fits. */
  private static final int MAX_OUTCOME_BYTES = 384 << 10;

  private static final int MAX_FAILURE_LENGTH = 1_000;

  /** With its prefix, this fits into one line of a log. */
  private static final int MAX_LINE_LENGTH = 16_300;

  private final AttemptLogs.Log log;
  private final long logBytes;
  private final List<Batch.Outcome> outcomes = new ArrayList<>();
  private final SortedMap<String, Path> outputs = new TreeMap<>();
  private long outcomeBytes;
  private long outputBytes;
  private int mostOutputs;
  private boolean hasDropped;

  BatchResults(AttemptLogs.Log log) {
    this.log = log;
    this.logBytes = log.roomBytes();
  }

  /** Whether another item is likely to fit, with most of the log to itself. */
  boolean hasRoom() {
    return !hasDropped
        && outcomeBytes < MAX_OUTCOME_BYTES
        && outputBytes < BatchTasks.MAX_FILE_BYTES
        && outputs.size() + mostOutputs <= FileNames.MAX_FILES
        && log.roomBytes() >= logBytes - logBytes / 5;
  }

  /** Adds an item that has succeeded or failed, unless its outputs do not fit. */
  void add(int number, TaskOutcome how, Map<String, Path> files) {
    Map<String, Path> named = new HashMap<>();
    files.forEach((name, file) -> named.put(Batch.filePrefix(number) + name, file));
    if (!BatchTasks.fits(outputs.size(), named.keySet())) {
      hasDropped = true;
      log.append(
          "(item %d runs again in a task of its own, since its outputs do not fit)"
              .formatted(number));
      return;
    }
    Batch.Outcome outcome =
        new Batch.Outcome(
            number,
            how instanceof TaskOutcome.Succeeded(byte[] result) ? result : null,
            how instanceof TaskOutcome.Failed(String reason)
                ? FailureText.cut(reason, MAX_FAILURE_LENGTH)
                : null);
    outcomes.add(outcome);
    outcomeBytes += Batch.json(outcome).length;
    outputs.putAll(named);
    outputBytes += files.values().stream().mapToLong(file -> file.toFile().length()).sum();
    mostOutputs = Math.max(mostOutputs, files.size());
  }

  /** The result of the batch. */
  byte[] json() {
    return Batch.json(outcomes);
  }

  SortedMap<String, Path> outputs() {
    return outputs;
  }

  /** Logs a line of an item. */
  void log(int number, String line) {
    StdoutExcerpt.split(line, MAX_LINE_LENGTH, part -> log.append(Batch.logPrefix(number) + part));
  }

  /** Keeps the standard output of a failed item: in the log, or among its outputs. */
  void keep(int number, StdoutFile stdout, String reason) {
    logStdout(number, stdout, StoredAttempt.addToOutputs(stdout, reason));
  }

  /** Logs the standard output of an item without a result, as {@link StdoutExcerpt#log} does. */
  void logStdout(int number, StdoutFile stdout, boolean isOutput) {
    if (stdout.sizeBytes() > 0) {
      var _ = StdoutExcerpt.log(stdout, isOutput, log.roomBytes() / 2, line -> log(number, line));
    }
  }
}
