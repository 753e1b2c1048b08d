package io.mycelium.runtime.process.host;

import io.mycelium.api.Component;
import io.mycelium.runtime.OwnCode;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.process.child.ChildProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The command that starts a slot's JVM, with only the API and the runtime on its path. */
final class ChildCommand {
  private static final String API = "io.mycelium.api";

  /** The variables that a child inherits from the node; passwords and tokens are not among them. */
  private static final Set<String> KEPT =
      Set.of("PATH", "HOME", "LANG", "LC_ALL", "TZ", "TMPDIR", "LD_LIBRARY_PATH");

  private ChildCommand() {}

  /**
   * @param files the limit of open files for the child and each of its children; only a shell can
   *     set it, and the JVM would raise a soft limit
   */
  static List<String> of(long heapBytes, int files, Path socket, Path folder) throws IOException {
    List<String> java =
        List.of(
            "/bin/sh",
            "-c",
            "ulimit -n \"$0\" 2>/dev/null; exec \"$@\"",
            Integer.toString(files),
            Path.of(System.getProperty("java.home"), "bin", "java").toString());
    return Stream.of(
            java, JvmAgents.arguments(), arguments(heapBytes, folder), program(socket, folder))
        .flatMap(List::stream)
        .toList();
  }

  private static List<String> arguments(long heapBytes, Path folder) {
    return List.of(
        "-Xmx" + heapBytes,
        "-Xms" + Math.min(heapBytes, 8L << 20),
        "-Xss512k",
        "-XX:MaxDirectMemorySize=" + heapBytes,
        "-XX:+UseSerialGC",
        "-XX:+UseCompactObjectHeaders",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:-UsePerfData",
        "-XX:ErrorFile=" + folder.toAbsolutePath().resolve("jvm-error.log"),
        "-Djava.io.tmpdir=" + temporary(folder).toAbsolutePath(),
        "-Xlog:disable",
        "-Xlog:all=warning:stderr",
        "--sun-misc-unsafe-memory-access=allow",
        "--enable-native-access=ALL-UNNAMED");
  }

  /** The API is a module in the child if it is one here; an application may have it in any jar. */
  private static List<String> program(Path socket, Path folder) throws IOException {
    Path api = OwnCode.of(Component.class, folder.resolve("api.jar"));
    Path runtime = OwnCode.of(ComponentRuntime.class, folder.resolve("runtime.jar"));
    String main = ChildProgram.class.getName();
    return Component.class.getModule().isNamed()
        ? List.of(
            "--module-path",
            api.toString(),
            "--add-modules",
            API,
            "-cp",
            runtime.toString(),
            main,
            socket.toString())
        : List.of("-cp", api + File.pathSeparator + runtime, main, socket.toString());
  }

  /** The child's temporary folder, which is deleted with its working folder. */
  static Path temporary(Path folder) {
    return folder.resolve("tmp");
  }

  /** Reduces an environment to the variables that a child may know, plus its mark. */
  static void reduce(Map<String, String> environment, String mark) {
    environment.keySet().retainAll(KEPT);
    environment.put(ProcessTree.VARIABLE, mark);
  }
}
