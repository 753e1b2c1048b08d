package io.mycelium.testbed.fault;

import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TestPrograms;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a fleet uses: the node and the warden of one host, and the disks of all hosts.
 *
 * @param processes the ids of the two JVMs
 * @param amounts by names like {@code node threads} and {@code host-1 logs KiB}
 */
record Footprint(List<Long> processes, Map<String, Long> amounts) {
  /** By how much an amount may grow in a part, by the end of its name. */
  private static final Map<String, Long> MARGINS =
      Map.ofEntries(
          Map.entry("heap KiB", 8_192L),
          Map.entry("resident KiB", 98_304L),
          Map.entry("threads", 16L),
          Map.entry("descriptors", 16L),
          Map.entry("files KiB", 1_024L),
          Map.entry("logs KiB", 4_096L),
          Map.entry("outputs KiB", 4_096L),
          Map.entry("views KiB", 16_384L),
          Map.entry("Raft KiB", 8_192L),
          Map.entry("journal KiB", 32_768L),
          Map.entry("commit log KiB", 32_768L));

  /** The histogram follows a full collection. It is kept, because it explains a growth. */
  private static final String OF_A_JVM =
      """
      "$2/bin/jcmd" "$1" GC.class_histogram >"$3"
      awk '$1 == "Total" { print "heap KiB=" int($3 / 1024) }' "$3"
      awk '$1 == "VmRSS:" { print "resident KiB=" $2 } $1 == "Threads:" { print "threads=" $2 }' "/proc/$1/status"
      ls -l "/proc/$1/fd" >"$3.descriptors"
      cat "/proc/$1/task/"*/comm >"$3.threads" 2>/dev/null || true
      echo "descriptors=$(grep -c ' -> ' "$3.descriptors")"
      """;

  /**
   * Logs, outputs, saved views, and the files of Raft and of the store grow with the work, so they
   * are counted apart. One unpacked slot of each component is left out, since it may be loaded or
   * not.
   */
  private static final String OF_A_DISK =
      """
      find "$1/" -type f -printf '%k %P\\n' >"$2" 2>/dev/null || true
      awk 'match($0, /\\/unpacked\\/[^\\/]*-[0-9]+\\//) {
        slot = name = substr($0, RSTART, RLENGTH); sub(/[0-9]+\\/$/, "", name)
        if (!(name in first)) first[name] = slot
        if (first[name] == slot) next }
        { kind = /cassandra\\/data\\// ? "journal" : /cassandra\\/|\\/pg_wal\\// ? "commit log" : /postgres\\/data\\// ? "journal" : /\\/raft\\// ? "Raft" : /\\.log|\\/logs\\// ? "logs" : /\\/nodes\\/[^\\/]*\\/files\\// ? "outputs" : /\\/(tasks|timeline|audit)\\.cache/ ? "views" : "files"
        sum[kind] += $1 } END { for (kind in sum) print kind " KiB=" sum[kind] }' "$2"
      """;

  /** Measures, and leaves the details in files of the folder whose names end with the label. */
  static Footprint of(HostFleet fleet, HostNode spared, Path folder, String label) {
    Map<String, Long> amounts = new TreeMap<>();
    List<Long> processes =
        List.of(HostInternals.jvm(spared).pid(), HostInternals.warden(spared).pid());
    List<String> roles = List.of("node", "warden");
    for (int i = 0; i < roles.size(); i++) {
      Path details = folder.resolve(roles.get(i) + "." + label);
      String jdk = System.getProperty("java.home");
      add(amounts, roles.get(i), TestPrograms.script(OF_A_JVM, processes.get(i), jdk, details));
    }
    for (Host host : fleet.network().hosts()) {
      Path details = folder.resolve(host.name() + "." + label);
      add(amounts, host.name(), TestPrograms.script(OF_A_DISK, host.file(""), details));
    }
    return new Footprint(processes, amounts);
  }

  private static void add(Map<String, Long> amounts, String owner, List<String> script) {
    for (String line : TestPrograms.done(TestPrograms.builder(script)).lines().toList()) {
      String[] sides = line.split("=", 2);
      amounts.put(owner + " " + sides[0], Long.parseLong(sides[1]));
    }
  }

  /** The amounts that have grown by more than their margins. */
  List<String> beyond(Footprint before) {
    List<String> grown = new ArrayList<>();
    amounts.forEach(
        (name, now) -> {
          long was = before.amounts.getOrDefault(name, 0L);
          if (now - was > MARGINS.getOrDefault(name.substring(name.indexOf(' ') + 1), 0L)) {
            grown.add("%s: %d, was %d".formatted(name, now, was));
          }
        });
    return grown;
  }
}
