package io.mycelium.benchmarks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs one round of a benchmark through the launcher and checks what holds on every machine. */
public final class BenchRun {
  private static final Path HOME = Path.of(System.getProperty("mycelium.home"));

  /** Rows that count faults, which no machine excuses. */
  private static final String FAULTS =
      "leaked class loaders|failed calls|missing of .*|.*nodes with bad bytes on disk|attempts lost by a drain"
          + "|leases ended before the restart|failed requests during .*|.*: work repeated|JVMs kept by waiting jobs";

  /** Differences and counts, which need not be positive. */
  private static final String ANY_SIGN =
      ".*growth of .*|.*interquartile range|load of the machine .*|threads for all"
          + "|(heap|metaspace) for each.*|bytes that came twice.*|.*fetched again.*|.*bad chunks.*"
          + "|member: heap for each.*|leases ended by the restart|.*, beyond that start";

  /**
   * Linux reports processor time in steps of 10 ms, and an idle warden may use less than one. No
   * Paxos round need be lost, and no attempt repeated.
   */
  private static final String MAY_BE_ZERO =
      ".*processor time of a warden|.*, part of the warden|.*lost Paxos rounds.*"
          + "|attempts repeated after the restart";

  private final Path temp;
  private final Map<String, String> environment = new HashMap<>();

  public BenchRun(Path temp) {
    this.temp = temp;
  }

  BenchRun withStartupCache() {
    environment.put("MYCELIUM_STARTUP_CACHE", "wait");
    return this;
  }

  BenchRun withHeap(String size) {
    environment.put("MYCELIUM_HEAP", size);
    return this;
  }

  /** The rows of a benchmark, given as its name and its arguments with blanks between them. */
  public List<Row> rows(String arguments) throws IOException, InterruptedException {
    Path json = temp.resolve("rows.json");
    Path log = temp.resolve("output.txt");
    Files.deleteIfExists(json);
    List<String> command = new ArrayList<>(List.of(HOME.resolve("mycelium").toString(), "bench"));
    List<String> words = List.of(arguments.split(" "));
    command.addAll(words);
    command.addAll(List.of("--rounds", "1", "--json", json.toString()));
    int code = run(new ProcessBuilder(command).redirectOutput(log.toFile()));

    String output = Files.readString(log);
    assertThat(json).as(output).exists();
    List<Row> rows = new ArrayList<>();
    for (JsonNode row : Json.MAPPER.readTree(Files.readString(json))) {
      assertThat(row.fieldNames())
          .toIterable()
          .containsExactly(
              "bench", "metric", "unit", "value", "baseline", "ratio", "limit", "holds");
      assertThat(row.path("value").isNumber()).as("%s", row).isTrue();
      rows.add(Json.MAPPER.treeToValue(row, Row.class));
    }
    assertThat(rows).extracting(Row::bench).containsOnly(words.getFirst());
    rows.forEach(BenchRun::check);
    // A slow machine may miss a target, but nothing else explains a failure.
    assertThat(code).as(output).isEqualTo(rows.stream().allMatch(Row::holds) ? 0 : 1);
    return rows;
  }

  private static void check(Row row) {
    assertThat(row.unit()).as("%s", row).isNotEqualTo("left out");
    assertThat(row.metric()).as("a missing baseline").doesNotMatch("no .*: install .*");
    assertThat(row.value()).as("%s", row).isFinite();
    if (row.metric().matches(FAULTS)) {
      assertThat(row.value()).as("%s", row).isZero();
    } else if (row.metric().matches(MAY_BE_ZERO)) {
      assertThat(row.value()).as("%s", row).isNotNegative();
    } else if (!row.metric().matches(ANY_SIGN)) {
      assertThat(row.value()).as("%s", row).isPositive();
    }
    if (row.baseline() != null) {
      assertThat(row.baseline()).as("%s", row).isPositive().isFinite();
      assertThat(row.ratio()).as("%s", row).isFinite();
    }
    if (row.limit() == null || row.metric().matches(FAULTS)) {
      assertThat(row.holds()).as("%s", row).isTrue();
    }
  }

  /** Returns the exit code; fails if a process, a file or a network namespace is left behind. */
  private int run(ProcessBuilder builder) throws IOException, InterruptedException {
    Path scratch = Files.createDirectories(temp.resolve("t"));
    builder.environment().putAll(environment);
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    builder.environment().put("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + scratch);
    Process process = builder.redirectErrorStream(true).start();
    try {
      int code = process.waitFor();
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(processes()).as("processes left").isEmpty());
      assertThat(scratch).isEmptyDirectory();
      String own = "mycelium-bench-" + process.pid();
      assertThat(Path.of("/dev/shm", own)).doesNotExist();
      assertThat(namespaces()).noneMatch(name -> name.startsWith(own + "-"));
      return code;
    } finally {
      processes().forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static List<String> namespaces() throws IOException {
    Path folder = Path.of("/run/netns");
    try (Stream<Path> names = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
      return names.map(name -> name.getFileName().toString()).toList();
    }
  }

  /** The processes of this run: they have its folder in their arguments or environment. */
  private List<ProcessHandle> processes() {
    return ProcessHandle.allProcesses()
        .filter(each -> mentionsTemp(each, "cmdline") || mentionsTemp(each, "environ"))
        .toList();
  }

  private boolean mentionsTemp(ProcessHandle process, String file) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid(), file), ISO_8859_1)
          .contains(temp + "/");
    } catch (IOException endedOrForeign) {
      return false;
    }
  }
}
