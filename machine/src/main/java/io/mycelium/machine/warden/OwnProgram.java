package io.mycelium.machine.warden;

import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.postgres.PostgresUrl;
import io.mycelium.runtime.process.host.JvmAgents;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The command that runs this program again in another process: the same Java, flags, class path and
 * modules. Only the start-up cache, the compilers and the first heap size differ between command,
 * warden and node.
 */
public final class OwnProgram {
  /** The only argument of a node's process. */
  public static final String NODE = "run-node";

  /** The JVM property that names the directory of a node; it can be seen in a list of processes. */
  public static final String DIRECTORY = "mycelium.node";

  /**
   * The JVM property that names the start-up cache that a node is to make when it ends. Its warden
   * makes its own beside it.
   */
  static final String CACHE_TO_MAKE = "mycelium.cache-to-make";

  private static final String CACHE_MAKER = "node-1";
  private static final String CACHE = "-XX:AOTCache=";
  private static final String CACHE_OUTPUT = "-XX:AOTCacheOutput=";

  /** The caches of node and warden, which the launcher keeps beside that of commands. */
  private static final String NODE_CACHE = "startup.aot";

  private static final String WARDEN_CACHE = "warden.aot";
  public static final String MAIN = "io.mycelium.node.Mycelium";

  /**
   * The secrets that users pass to commands; a component in a node could read them, and the keys
   * that they open.
   */
  private static final Set<String> SECRETS =
      Set.of(
          KeyFiles.PASSPHRASE_VARIABLE,
          KeyFiles.TOKEN_VARIABLE,
          "MYCELIUM_TOKEN",
          "MYCELIUM_JOIN_TOKEN",
          "MYCELIUM_JOURNAL",
          CassandraSettings.PASSWORD_VARIABLE,
          PostgresUrl.PASSWORD_VARIABLE);

  /** A worker's warden serves no journal. The launcher gives a foreground warden the same flags. */
  private static final List<String> WORKERS_WARDEN = List.of("-Xms8m", "-XX:TieredStopAtLevel=1");

  /** A worker's node holds no entities; its heap grows with its components. */
  private static final String WORKERS_NODE = "-Xms16m";

  private OwnProgram() {}

  /** A process that is to outlive the command which starts it, and does not get its secrets. */
  public static ProcessBuilder process(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeAll(SECRETS);
    return builder;
  }

  /**
   * The command as the leader of a new session, which the signals of the caller's terminal and
   * process group do not reach. Without {@code setsid}, as on macOS, it is unchanged.
   */
  public static List<String> inOwnSession(List<String> command) {
    Stream<String> setsid =
        Stream.of("/usr/bin/setsid", "/bin/setsid")
            .filter(program -> Files.isExecutable(Path.of(program)))
            .limit(1);
    return Stream.concat(setsid, command.stream()).toList();
  }

  /** The command with these arguments. */
  public static List<String> command(List<String> arguments) {
    return command(cacheFlags(NODE_CACHE, false), arguments);
  }

  /** The command of a detached warden. */
  public static List<String> warden(List<String> options, boolean ofWorker) {
    List<String> flags = new ArrayList<>(cacheFlags(WARDEN_CACHE, true));
    if (ofWorker) {
      flags.addAll(WORKERS_WARDEN);
    }
    return command(flags, Stream.concat(Stream.of("warden"), options.stream()).toList());
  }

  /** The command with further flags of the JVM, and these arguments. */
  static List<String> command(List<String> flags, List<String> arguments) {
    List<String> command = java();
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(OwnProgram::isShared)
        .forEach(command::add);
    command.addAll(flags);
    command.addAll(JvmAgents.arguments());
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(MAIN);
    command.addAll(arguments);
    return command;
  }

  /** The command of a node; with {@link #CACHE_TO_MAKE} set, the first one makes the cache. */
  static List<String> node(Path directory, boolean ofWorker) {
    List<String> flags = new ArrayList<>(List.of("-D%s=%s".formatted(DIRECTORY, directory)));
    flags.addAll(cacheFlags(NODE_CACHE, directory.endsWith(CACHE_MAKER)));
    if (ofWorker) {
      flags.add(WORKERS_NODE);
    }
    return command(flags, List.of(NODE));
  }

  /** The flags with which a process uses the start-up cache of this name, or makes it. */
  private static List<String> cacheFlags(String name, boolean mayMake) {
    String toMake = System.getProperty(CACHE_TO_MAKE);
    if (toMake != null && mayMake) {
      return List.of(CACHE_OUTPUT + Path.of(toMake).resolveSibling(name));
    }
    return startupCache().map(cache -> CACHE + cache.resolveSibling(name)).stream().toList();
  }

  /** The Java that runs this program, with nothing but these arguments. */
  public static List<String> java(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(arguments));
    return command;
  }

  /** The start-up cache of nodes, if this process was told to use a cache. */
  public static Optional<Path> startupCache() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> flag.startsWith(CACHE))
        .map(flag -> Path.of(flag.substring(CACHE.length())).resolveSibling(NODE_CACHE))
        .findFirst();
  }

  private static boolean isShared(String flag) {
    return !flag.startsWith("-Djava.class.path")
        && !flag.matches("-Dstd(in|out|err)\\.encoding=.*")
        && !flag.startsWith("-agentlib")
        && !flag.startsWith("-javaagent")
        && !flag.startsWith(CACHE)
        && !flag.startsWith(CACHE_OUTPUT)
        // Only commands have their cache at a fixed address, and compile less.
        && !flag.equals("-XX:ArchiveRelocationMode=0")
        && !flag.matches("-XX:(TieredStopAtLevel=1|CompileThresholdScaling=4|-AOTReplayTraining)");
  }
}
