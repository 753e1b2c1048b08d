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

  /** The JVM property that names the cache of nodes, also in a warden that maps none itself. */
  static final String CACHE_TO_USE = "mycelium.startup-cache";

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

  /** The first heap of a warden that serves no journal. */
  private static final String SMALL_HEAP = "-Xms8m";

  /** Keeps the code that runs only at the start, or now and then, out of the compilers. */
  private static final String COMPILE_LATER = "-XX:CompileThresholdScaling=4";

  /** A worker's node holds no entities, so its heap starts small and has a small young part. */
  private static final List<String> WORKERS_NODE =
      List.of("-Xms16m", "-XX:NewRatio=5", COMPILE_LATER);

  /** The kinds of machine whose wardens have different flags. */
  public enum MachineKind {
    /** A member whose warden serves the journal. */
    EMBEDDED_JOURNAL,
    /** A member on PostgreSQL or Cassandra. */
    DATABASE,
    /** A worker. */
    WORKER
  }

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

  /** The command of a detached warden. The launcher gives one in the foreground the same flags. */
  public static List<String> warden(List<String> options, MachineKind kind) {
    List<String> flags =
        switch (kind) {
          case EMBEDDED_JOURNAL ->
              Stream.concat(cacheFlags(WARDEN_CACHE, true).stream(), Stream.of(COMPILE_LATER))
                  .toList();
          // Backups need the C2 compiler.
          case DATABASE -> List.of(SMALL_HEAP, COMPILE_LATER);
          case WORKER -> List.of(SMALL_HEAP, COMPILE_LATER, "-XX:TieredStopAtLevel=1");
        };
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
    flags.addAll(ofWorker ? WORKERS_NODE : cacheFlags(NODE_CACHE, directory.endsWith(CACHE_MAKER)));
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

  /** The start-up cache of members' nodes, if the launcher has found one. */
  public static Optional<Path> startupCache() {
    return Optional.ofNullable(System.getProperty(CACHE_TO_USE)).map(Path::of);
  }

  private static boolean isShared(String flag) {
    return !flag.startsWith("-Djava.class.path")
        && !flag.matches("-Dstd(in|out|err)\\.encoding=.*")
        && !flag.startsWith("-agentlib")
        && !flag.startsWith("-javaagent")
        && !flag.startsWith(CACHE)
        && !flag.startsWith(CACHE_OUTPUT)
        && !flag.equals(SMALL_HEAP)
        // Only commands have their cache at a fixed address. They and wardens compile less.
        && !flag.equals("-XX:ArchiveRelocationMode=0")
        && !flag.matches("-XX:(TieredStopAtLevel=1|CompileThresholdScaling=4|-AOTReplayTraining)");
  }
}
