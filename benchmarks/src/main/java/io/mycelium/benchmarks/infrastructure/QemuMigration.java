package io.mycelium.benchmarks.infrastructure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.api.Json;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The baseline of {@code bench vm}: QEMU's own migration of the same guest to a QEMU that already
 * waits, over a Unix socket, without encryption or a rate limit.
 */
final class QemuMigration implements AutoCloseable {
  /** The times that QEMU reports for one migration. */
  record Times(double totalMs, double pauseMs) {}

  private final Path guest;
  private final Path work;
  private final List<Process> started = new ArrayList<>();

  QemuMigration(Path guest, Path work) {
    this.guest = guest;
    this.work = work;
  }

  /** Boots the guest and moves it from one QEMU to the next. */
  List<Times> measure(int rounds) throws IOException {
    List<Times> times = new ArrayList<>();
    Process source = start(0, "");
    for (int round = 1; round <= rounds; round++) {
      Path console = work.resolve("console-" + (round - 1));
      Waiting.awaitTrue("the guest under QEMU", Waiting.LIMIT, () -> hasSwept(console));
      String socket = "unix:" + work.resolve("migration-" + round);
      Process target = start(round, socket);
      ask(
          source,
          "migrate-set-capabilities",
          "{'capabilities':[{'capability':'auto-converge','state':true}]}");
      ask(source, "migrate-set-parameters", "{'max-bandwidth':100000000000,'downtime-limit':100}");
      ask(source, "migrate", "{'uri':'%s'}".formatted(socket));
      JsonNode done = awaitCompleted(source);
      times.add(new Times(done.path("total-time").asDouble(), done.path("downtime").asDouble()));
      source.destroyForcibly();
      source = target;
    }
    return times;
  }

  private Process start(int number, String incoming) throws IOException {
    String options =
        "qemu-system-x86_64 -no-user-config -nodefaults -display none -accel tcg,tb-size=32"
            + " -machine q35,smm=off,sata=off -cpu qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt"
            + " -kernel vmlinuz -initrd initrd -qmp stdio -m "
            + VmBench.MEMORY_MIB;
    List<String> command = new ArrayList<>(List.of(options.split(" ")));
    command.addAll(List.of("-append", VmBench.KERNEL_ARGUMENTS));
    command.addAll(List.of("-serial", "file:" + work.resolve("console-" + number)));
    if (!incoming.isEmpty()) {
      command.addAll(List.of("-incoming", incoming));
    }
    Process qemu =
        new ProcessBuilder(command)
            .directory(guest.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    started.add(qemu);
    ask(qemu, "qmp_capabilities", "{}");
    return qemu;
  }

  private static boolean hasSwept(Path console) {
    try {
      return Files.exists(console) && VmBench.hasSwept(Files.readString(console, ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode awaitCompleted(Process qemu) {
    return Waiting.awaitPresent(
        "the end of QEMU's migration",
        Waiting.LIMIT,
        () ->
            Optional.of(ask(qemu, "query-migrate", "{}"))
                .filter(it -> it.path("status").asText().equals("completed")));
  }

  /** Runs a QMP command; QEMU accepts single quotes in JSON. */
  private static JsonNode ask(Process qemu, String command, String arguments) {
    try {
      qemu.outputWriter()
          .append("{'execute':'%s','arguments':%s}\n".formatted(command, arguments))
          .flush();
      for (String line; (line = qemu.inputReader().readLine()) != null; ) {
        JsonNode answer = Json.MAPPER.readTree(line);
        if (answer.has("error")) {
          throw new RunFailedException("QEMU refused %s: %s".formatted(command, line));
        }
        if (answer.has("return")) {
          return answer.path("return");
        }
      }
      throw new RunFailedException("QEMU ended during " + command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    started.forEach(qemu -> qemu.destroyForcibly().onExit().join());
  }
}
