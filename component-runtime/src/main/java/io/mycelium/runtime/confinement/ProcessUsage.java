package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * What a process and its descendants use now, read from {@code /proc}; zero where there is none.
 *
 * @param memoryBytes their resident memory that no file backs
 * @param threads their threads, at least one for each process
 */
public record ProcessUsage(long memoryBytes, long threads) {
  private static final Path PROC = Path.of("/proc");
  private static final boolean LISTS_CHILDREN = Files.exists(PROC.resolve("thread-self/children"));
  private static final Pattern RESIDENT = field("RssAnon|RssShmem");
  private static final Pattern PROPORTIONAL = field("Pss_Anon|Pss_Shmem");
  private static final Pattern THREADS = field("Threads");
  private static final Pattern BLANK = Pattern.compile(" ");

  /**
   * Measures a tree.
   *
   * @param exactAboveBytes above this, pages that forked processes share are counted once, which is
   *     slower
   */
  public static ProcessUsage of(ProcessHandle root, long exactAboveBytes) {
    List<String> tree = tree(root);
    List<String> states = tree.stream().map(pid -> read(PROC.resolve(pid, "status"))).toList();
    long bytes = states.stream().mapToLong(state -> sum(RESIDENT, state)).sum() << 10;
    if (bytes > exactAboveBytes) {
      bytes = tree.stream().mapToLong(ProcessUsage::proportionalKib).sum() << 10;
    }
    return new ProcessUsage(bytes, states.stream().mapToLong(state -> sum(THREADS, state)).sum());
  }

  private static long proportionalKib(String pid) {
    long kib = sum(PROPORTIONAL, read(PROC.resolve(pid, "smaps_rollup")));
    return kib > 0 ? kib : sum(RESIDENT, read(PROC.resolve(pid, "status")));
  }

  /**
   * {@link ProcessHandle#descendants} reads all processes of the machine, so it is the fallback.
   */
  private static List<String> tree(ProcessHandle root) {
    List<String> tree = new ArrayList<>(List.of(Long.toString(root.pid())));
    if (LISTS_CHILDREN) {
      for (int i = 0; i < tree.size(); i++) {
        Path threads = PROC.resolve(tree.get(i), "task");
        for (String thread : Objects.requireNonNullElse(threads.toFile().list(), new String[0])) {
          BLANK
              .splitAsStream(read(threads.resolve(thread, "children")))
              .filter(pid -> !pid.isBlank())
              .forEach(tree::add);
        }
      }
    } else {
      root.descendants().forEach(each -> tree.add(Long.toString(each.pid())));
    }
    return tree;
  }

  private static Pattern field(String names) {
    return Pattern.compile("\n(?:" + names + "):\\s+(\\d+)");
  }

  private static long sum(Pattern field, String text) {
    return field.matcher(text).results().mapToLong(found -> Long.parseLong(found.group(1))).sum();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException exited) {
      return "";
    }
  }
}
