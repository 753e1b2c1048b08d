package io.mycelium.cli.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads and writes a machine's serial console, line by line. */
@Command(
    name = "console",
    description = "Prints the latest output of a machine's serial console.",
    mixinStandardHelpOptions = true)
final class VmConsoleCommand implements Callable<Integer> {
  /** Colours and cursor movements, which would otherwise be printed in escaped form. */
  private static final Pattern CONTROLS = Pattern.compile("\\r|\\e(\\[[0-9;?]*[A-Za-z]|c)");

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "NAME")
  private String name = "";

  @Option(
      names = {"-f", "--follow"},
      description = "Keeps printing, also after a move, and types the lines of standard input.")
  private boolean follow;

  @Option(
      names = "--send",
      paramLabel = "LINE",
      description = "Types a line first; may be repeated.")
  private List<String> lines = new ArrayList<>();

  private final Queue<String> typed = new ConcurrentLinkedQueue<>();
  private String cursor = "";

  @Override
  public Integer call() throws InterruptedException {
    MachineTasks tasks =
        new MachineTasks(fleet.client(), Display.of(spec), spec.commandLine().getErr());
    Machine machine = tasks.named(name);
    if (machine.node().isEmpty()) {
      throw new RefusedException(
          "machine %s waits for a node: %s".formatted(machine.name(), machine.detail()));
    }
    typed.addAll(lines);
    exchange(fleet.clientOfNode(machine.node()), machine);
    if (follow) {
      Thread.ofPlatform()
          .daemon()
          .start(
              () ->
                  new BufferedReader(new InputStreamReader(System.in, UTF_8))
                      .lines()
                      .forEach(typed::add));
      follow(tasks, machine);
    }
    return ExitCodes.DONE;
  }

  private void follow(MachineTasks tasks, Machine first) throws InterruptedException {
    for (Machine machine = first;
        !machine.isOver();
        machine = Machine.of(tasks.task(first.task()))) {
      try {
        ApiClient host = fleet.clientOfNode(machine.node());
        while (!spec.commandLine().getOut().checkError()) {
          exchange(host, machine);
          MachineTasks.pause();
        }
        return;
      } catch (RefusedException e) {
        // The machine is moving or has ended, which its task shows.
        MachineTasks.pause();
      }
    }
  }

  private void exchange(ApiClient host, Machine machine) {
    String path =
        "/components/vm-manager/machines/%s/console".formatted(Names.part(machine.name()));
    for (String line = typed.poll(); line != null; line = typed.poll()) {
      var _ = host.post(path, "text/plain", (line + "\n").getBytes(UTF_8));
    }
    JsonNode page = host.get(path + "?after=" + Protocol.encode(cursor));
    cursor = page.path("next").asText();
    PrintWriter out = spec.commandLine().getOut();
    String text = page.path("text").asText();
    if (!output.isForPrograms()) {
      out.print(TerminalText.block(CONTROLS.matcher(text).replaceAll(""), 0));
    } else if (!follow || !text.isEmpty()) {
      out.println(output.each(page, _ -> text));
    }
    out.flush();
  }
}
