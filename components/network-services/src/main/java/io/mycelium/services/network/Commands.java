package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Processes;
import io.mycelium.api.TaskId;
import io.mycelium.support.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the network's programs through the node, without a shell. */
record Commands(Processes processes, TaskId task, Path folder) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final long MEMORY_BYTES = 64L << 20;
  static final String PATH =
      System.getenv().getOrDefault("PATH", "/usr/bin:/bin") + ":/usr/sbin:/sbin";
  private static final Map<String, String> PACKAGES =
      Map.of("ip", "iproute2", "nft", "nftables", "wg", "wireguard-tools");

  /** Runs a program that must succeed, and returns its output. */
  String run(String... command) throws IOException, InterruptedException {
    Path output = Files.createTempFile(folder, "output", ".tmp");
    Path errors = output.resolveSibling(output.getFileName() + ".errors");
    try {
      Processes.Child child =
          processes.start(spec(MEMORY_BYTES, Map.of(), command), output, errors);
      Optional<Integer> status = Executables.exit(child, LIMIT);
      if (status.isEmpty()) {
        child.stop(Duration.ZERO);
        throw new IOException("'%s' did not end in %s".formatted(String.join(" ", command), LIMIT));
      }
      if (status.get() != 0) {
        String said = new String(Files.readAllBytes(errors), UTF_8).strip();

        throw new IOException(
            "'%s' failed: %s%s".formatted(String.join(" ", command), said, remedy(said)));
      }
      return new String(Files.readAllBytes(output), UTF_8);
    } finally {
      Files.deleteIfExists(output);
      Files.deleteIfExists(errors);
    }
  }

  private static String remedy(String said) {
    if (said.contains("fopen: Permission denied")) {
      return "; if AppArmor confines wg, add 'owner /**/input*.tmp r,' to /etc/apparmor.d/local/wg and reload that profile";
    }
    return said.contains("not permitted") ? "; the node needs CAP_NET_ADMIN" : "";
  }

  /** Runs a program whose last argument is a file with this text, which only the owner can read. */
  void runWith(String text, String... command) throws IOException, InterruptedException {
    Path file = Files.createTempFile(folder, "input", ".tmp");
    try {
      Files.writeString(file, text);
      run(Stream.concat(Stream.of(command), Stream.of(file.toString())).toArray(String[]::new));
    } finally {
      Files.delete(file);
    }
  }

  /** Starts a program that keeps running. */
  Processes.Child start(long memoryBytes, Map<String, String> environment, String... command)
      throws IOException {
    return processes.start(spec(memoryBytes, environment, command));
  }

  private Processes.Spec spec(long memoryBytes, Map<String, String> environment, String... command)
      throws IOException {
    List<String> words = new ArrayList<>(List.of(command));
    words.set(0, find(command[0], PATH));
    // The scratch folder goes with the slot, which a program may outlive.
    return new Processes.Spec(task, words, environment, Path.of("/"), memoryBytes);
  }

  static String find(String program, String path) throws IOException {
    return Executables.find(program, path)
        .orElseThrow(
            () ->
                new IOException(
                    "%s is not on the node's PATH: install %s"
                        .formatted(program, PACKAGES.getOrDefault(program, program))));
  }
}
