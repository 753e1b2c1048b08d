package io.mycelium.ram;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.ram.contract.DistributedRam.Replica;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A process that holds a replica or writes to a region, until its standard input ends. */
final class ChildJvm implements AutoCloseable {
  final Process process;

  ChildJvm(String role, String file, long bytes, Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                ChildJvm.class.getName(),
                role,
                file,
                Long.toString(bytes))
            .redirectError(Path.of(file + "-errors").toFile());
    builder.environment().putAll(environment);
    process = builder.start();
  }

  String readLine() throws IOException {
    return process.inputReader().readLine();
  }

  /** Makes a writer change a page, and waits until it has. */
  void write(int page) throws IOException {
    process.outputWriter().append(page + "\n").flush();
    readLine();
  }

  /** Sends SIGKILL and waits for the end. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[1]);
    long bytes = Long.parseLong(arguments[2]);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    if (arguments[0].equals("replica")) {
      try (LoopbackNode node = new LoopbackNode(file.resolveSibling("."))) {
        node.ram.openReplica(new Replica(TestRegion.NAME, file.toString(), bytes, 1));
        System.out.println(node.id());
        var _ = input.readLine();
      }
      return;
    }
    MemorySegment region = Pages.mapWritable(file, Files.size(file), Arena.ofAuto());
    System.out.println("mapped");
    for (String page = input.readLine(); page != null; page = input.readLine()) {
      region.set(JAVA_BYTE, Pages.bytes(Integer.parseInt(page)), (byte) 1);
      System.out.println("written");
    }
  }
}
