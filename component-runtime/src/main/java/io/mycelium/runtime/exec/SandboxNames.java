package io.mycelium.runtime.exec;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.runtime.confinement.ProcFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The files of {@code /etc} that name the user and the host inside the sandbox. A slot's attempts
 * share them, and they are written again when the machine's names change.
 */
final class SandboxNames {
  private static final String STATUS = ProcFile.read(Path.of("/proc/self/status"));

  private final Path machine;
  private final Path folder;

  /** What each file was made from, by its name. */
  private final Map<String, List<String>> sources = new HashMap<>();

  /** Keeps the files in {@code folder}, for the machine with this root folder. */
  SandboxNames(Path machine, Path folder) {
    this.machine = machine;
    this.folder = folder;
  }

  /** The loopback device is the only one of a sandbox without the network. */
  Path hosts() throws IOException {
    String host = ProcFile.read(machine.resolve("proc/sys/kernel/hostname"));
    return file(
        "hosts", List.of(host), () -> "127.0.0.1 localhost\n::1 localhost\n127.0.0.1 " + host);
  }

  /**
   * The machine's users, with this home folder for the node's, who may have no entry there. Java
   * and ssh read the home folder from this file instead of {@code HOME}.
   */
  Path passwd(String home) throws IOException {
    String users = ProcFile.read(machine.resolve("etc/passwd"));
    return file("passwd", List.of(users, home), () -> withHome(users, home));
  }

  private synchronized Path file(String name, List<String> source, Supplier<String> text)
      throws IOException {
    Path file = folder.resolve(name);
    if (!source.equals(sources.get(name))) {
      Files.createDirectories(folder);
      AtomicFile.replace(file, draft -> Files.writeString(draft, text.get()));
      sources.put(name, source);
    }
    return file;
  }

  private static String withHome(String users, String home) {
    String uid = ProcFile.value(STATUS, "Uid:");
    String name = System.getProperty("user.name").replace("?", "mycelium");
    return users
        .lines()
        .filter(line -> !line.startsWith(name + ":"))
        .collect(
            Collectors.joining(
                "\n",
                "%s:x:%s:%s::%s:/bin/sh\n"
                    .formatted(name, uid, ProcFile.value(STATUS, "Gid:"), home),
                "\n"));
  }
}
