package io.mycelium.runtime.confinement;

import static io.mycelium.runtime.confinement.ProcFile.read;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The current usage of a process and its descendants, from {@code /proc}; zero without that.
 *
 * @param memoryBytes their resident or swapped memory that no file backs
 * @param threads their threads, at least one for each process
 */
public record ProcessUsage(long memoryBytes, long threads) {
  private static final Path PROC = Path.of("/proc");
  private static final boolean LISTS_CHILDREN = Files.exists(PROC.resolve("thread-self/children"));
  private static final Pattern RESIDENT = field("RssAnon|RssShmem|VmSwap");
  private static final Pattern PRIVATE = field("RssAnon|VmSwap");
  private static final Pattern PROPORTIONAL = field("Pss_Anon|Pss_Shmem|SwapPss");
  private static final Pattern THREADS = field("Threads");
  private static final Pattern BLANK = Pattern.compile(" ");
  private static final long TICK_MS = Uptime.TICK.toMillis();

  /** In proc_pid_stat(5), counted after the name: utime, stime, cutime and cstime follow. */
  private static final int FIELDS_BEFORE_TIMES = 11;

  private static final int TIMES = 4;

  /**
   * Measures a tree.
   *
   * @param exactAboveBytes above this, pages that forked processes share are counted once, which is
   *     slower
   */
  public static ProcessUsage of(ProcessHandle root, long exactAboveBytes) {
    List<String> tree = tree(root);
    List<String> states = tree.stream().map(ProcessUsage::status).toList();
    long bytes = states.stream().mapToLong(state -> sum(RESIDENT, state)).sum() << 10;
    if (bytes > exactAboveBytes) {
      bytes = tree.stream().mapToLong(ProcessUsage::proportionalKib).sum() << 10;
    }
    return new ProcessUsage(bytes, states.stream().mapToLong(state -> sum(THREADS, state)).sum());
  }

  /** The most private memory that one process of a tree has. */
  public static long largestPrivateBytes(ProcessHandle root) {
    return tree(root).stream().mapToLong(pid -> sum(PRIVATE, status(pid))).max().orElse(0) << 10;
  }

  /**
   * The processor time of a tree, with that of the children that its processes have waited for.
   * Parents are read first, so a child that ends meanwhile is never counted twice.
   */
  public static long processorMs(ProcessHandle root) {
    return TICK_MS * tree(root).stream().mapToLong(ProcessUsage::ticks).sum();
  }

  /** The processor time of one process, with that of the children that it has waited for. */
  public static long ownMs(ProcessHandle process) {
    return TICK_MS * ticks(Long.toString(process.pid()));
  }

  private static long ticks(String pid) {
    String stat = read(PROC.resolve(pid, "stat"));
    return BLANK
        .splitAsStream(stat.substring(stat.lastIndexOf(')') + 1).strip())
        .skip(FIELDS_BEFORE_TIMES)
        .limit(TIMES)
        .mapToLong(Long::parseLong)
        .sum();
  }

  /** The first child of a process, found without reading all processes of the machine. */
  public static Optional<ProcessHandle> firstChild(ProcessHandle root) {
    return tree(root).stream().skip(1).findFirst().map(Long::parseLong).flatMap(ProcessHandle::of);
  }

  /** Once the first thread of a process has exited, only the others show its memory. */
  private static String status(String pid) {
    String first = read(PROC.resolve(pid, "status"));
    return RESIDENT.matcher(first).find()
        ? first
        : threads(pid)
            .map(thread -> read(thread.resolve("status")))
            .filter(RESIDENT.asPredicate())
            .findFirst()
            .orElse(first);
  }

  private static Stream<Path> threads(String pid) {
    Path all = PROC.resolve(pid, "task");
    return Stream.of(Objects.requireNonNullElse(all.toFile().list(), new String[0]))
        .map(all::resolve);
  }

  private static long proportionalKib(String pid) {
    long kib = sum(PROPORTIONAL, read(PROC.resolve(pid, "smaps_rollup")));
    return kib > 0 ? kib : sum(RESIDENT, status(pid));
  }

  /**
   * {@link ProcessHandle#descendants} reads all processes of the machine, so it is the fallback.
   */
  private static List<String> tree(ProcessHandle root) {
    List<String> tree = new ArrayList<>(List.of(Long.toString(root.pid())));
    if (LISTS_CHILDREN) {
      for (int i = 0; i < tree.size(); i++) {
        threads(tree.get(i))
            .flatMap(thread -> BLANK.splitAsStream(read(thread.resolve("children"))))
            .filter(pid -> !pid.isBlank())
            .forEach(tree::add);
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
}
