package io.mycelium.distribution.bundle;

import io.mycelium.distribution.extension.HealthCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the files of a component are run as a child process. The memory of each attempt is the
 * declaration's {@link Declaration#memoryBytes}, unless its operation has its own.
 *
 * @param operations the command of each operation of the declaration
 * @param env variables for every operation
 * @param network whether the process may use the network
 * @param executables the entries that have the executable bit
 * @param links symbolic links, each with its target as a path from the top of the bundle, or {@code
 *     .} for the top itself
 * @param packed whether its manifest is of version 3: its files, executable bits and links are in
 *     {@link Pack packs}, and {@link ProgramVariables} replaces variables inside words
 * @param sandbox what it needs of the sandbox
 */
public record Program(
    Map<String, Operation> operations,
    Map<String, String> env,
    boolean network,
    Set<String> executables,
    Map<String, String> links,
    boolean packed,
    SandboxSpec sandbox) {
  /** The most words of a command, and the most variables. */
  public static final int MAX_WORDS = 256;

  /** The longest word of a command, and the longest value of a variable. */
  public static final int MAX_WORD_LENGTH = 8_192;

  /** Stands for the attempt's port in a command. */
  public static final Pattern PORT = Pattern.compile("\\$PORT\\b|\\$\\{PORT}");

  /** The operation whose input is a command, which nobody has signed. */
  public static final String EXEC = "mycelium.exec";

  private static final int MAX_PORT = 65_535;
  private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,199}");

  /**
   * One operation.
   *
   * @param command the program and its arguments, never given to a shell
   * @param health null for none; with one, an attempt gets a port and the network
   */
  public record Operation(List<String> command, @Nullable HealthCheck health, OperationSpec spec) {
    /** Refuses a command that no process can be started with. */
    public Operation {
      if (command.isEmpty() || command.getFirst().isBlank()) {
        throw Extras.malformed("the command is empty; write it like [sh, count.sh]");
      }
      Names.checkCount("words in a command", command.size(), MAX_WORDS);
      command.forEach(Program::checkWord);
      command = List.copyOf(command);
    }

    /** An operation with the files and the memory of its component. */
    public Operation(List<String> command, @Nullable HealthCheck health) {
      this(command, health, OperationSpec.NONE);
    }

    /** An operation without a health check. */
    public Operation(List<String> command) {
      this(command, null);
    }
  }

  /** Refuses variables that can't be set, and links that could leave the bundle. */
  public Program {
    Names.checkCount("variables", env.size(), MAX_WORDS);
    Names.checkCount("links", links.size(), BundleLimits.MAX_ENTRIES);
    if (packed && !(executables.isEmpty() && links.isEmpty())) {
      throw Extras.malformed("a packed program lists its executable files and links in its packs");
    }
    env.forEach(Program::checkVariable);
    links.values().stream().filter(target -> !target.equals(".")).forEach(EntryPaths::check);
    operations = Collections.unmodifiableMap(new TreeMap<>(operations));
    env = Collections.unmodifiableMap(new TreeMap<>(env));
    executables = Collections.unmodifiableSet(new TreeSet<>(executables));
    links = Collections.unmodifiableMap(new TreeMap<>(links));
  }

  /** A program that needs nothing of the sandbox. */
  public Program(
      Map<String, Operation> operations,
      Map<String, String> env,
      boolean network,
      Set<String> executables,
      Map<String, String> links,
      boolean packed) {
    this(operations, env, network, executables, links, packed, SandboxSpec.NONE);
  }

  /** A program whose files are the entries of its bundle. */
  public Program(
      Map<String, Operation> operations,
      Map<String, String> env,
      boolean network,
      Set<String> executables,
      Map<String, String> links) {
    this(operations, env, network, executables, links, false);
  }

  /** The spec of an operation; {@link OperationSpec#NONE} for an unknown name. */
  public OperationSpec specOf(String operation) {
    Operation known = operations.get(operation);
    return known == null ? OperationSpec.NONE : known.spec();
  }

  /** Whether it has the operation {@value #EXEC}, and so a writable root and no state folder. */
  public boolean runsCommands() {
    return operations.containsKey(EXEC);
  }

  /**
   * Whether a component of this name may run commands. The name tells an admin what a token grants.
   */
  public static boolean isShellName(String component) {
    return component.equals("shell") || component.startsWith("shell-");
  }

  /** Whether it asks for something that only the sandbox provides, apart from an image. */
  public boolean needsSandbox() {
    return runsCommands() || !sandbox.equals(SandboxSpec.NONE);
  }

  /** The memory of the operations that have their own. */
  public Map<String, Long> memoryByOperation() {
    Map<String, Long> bytes = new TreeMap<>();
    operations.forEach((name, operation) -> bytes.put(name, operation.spec().memoryBytes()));
    bytes.values().removeIf(each -> each == 0);
    return bytes;
  }

  /** The port that {@code env} sets for all attempts; 0 if the node chooses it. */
  public int fixedPort() {
    String text = env.getOrDefault("PORT", "");
    return text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= MAX_PORT
        ? Integer.parseInt(text)
        : 0;
  }

  /** Returns the value, if a component may set this variable. */
  public static String checkVariable(String name, String value) {
    if (!VARIABLE.matcher(name).matches() || name.startsWith("MYCELIUM_")) {
      throw Extras.malformed(
          ("the variable '%s' must have 1 to 200 letters, digits and underscores, and start with"
                  + " neither a digit nor MYCELIUM_")
              .formatted(Names.shorten(name)));
    }
    checkWord(value);
    return value;
  }

  private static void checkWord(String word) {
    if (word.length() > MAX_WORD_LENGTH || word.indexOf(0) >= 0) {
      throw Extras.malformed(
          "a string of %d characters has a NUL character or is longer than %d; put it into a file"
              .formatted(word.length(), MAX_WORD_LENGTH));
    }
  }

  /** Refuses executables that are no entries, and links that collide with entries or each other. */
  void checkAgainst(Set<String> entries) {
    if (!entries.containsAll(executables)) {
      throw Extras.malformed("a file that is marked as executable is not in the bundle");
    }
    EntryPaths.checkTogether(
        Stream.concat(entries.stream(), links.keySet().stream())
            .sorted()
            .map(path -> new Entry(path, 0))
            .toList());
  }

  /** Sets the executable bits and makes the links in a folder that holds the bundle's entries. */
  public void restoreIn(Path folder) throws IOException {
    for (String path : executables) {
      makeExecutable(folder.resolve(path));
    }
    new ProgramTree(Map.of(), executables, links).linkIn(folder);
  }

  static void makeExecutable(Path file) throws IOException {
    if (!file.toFile().setExecutable(true, false)) {
      throw new IOException("cannot make %s executable".formatted(file));
    }
  }

  /** Makes a relative link, which also holds where the sandbox mounts the folder. */
  static void link(Path file, Path target) throws IOException {
    Path relative = file.resolveSibling("").relativize(target);
    Files.createSymbolicLink(file, relative.toString().isEmpty() ? Path.of(".") : relative);
  }
}
