package io.mycelium.cli.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.declared.Rows;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads and writes a machine's serial console, line by line. */
@Command(name = "console", description = "Prints the latest output of a machine's serial console.")
public final class VmConsoleCommand extends FleetCommand {
  /** The verb of the declared commands to which this one is added. */
  public static final String VERB = "vm";

  private static final Duration POLL = Duration.ofMillis(100);

  /** Colours and cursor movements, which would otherwise be printed in escaped form. */
  private static final Pattern CONTROLS = Pattern.compile("\\r|\\e(\\[[0-9;?]*[A-Za-z]|c)");

  @Parameters(paramLabel = "NAME", description = "The machine.")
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

  /** A part of the console's output, and the cursor after it. */
  public record Page(String text, String next) {}

  @Override
  public Integer call() {
    ComponentId component = BundledExtensions.ownerOf(VERB).orElseThrow();
    Rows machines =
        new Rows(
            fleet.client(),
            component,
            BundledExtensions.of(component).orElseThrow().tables().getFirst());
    JsonNode machine = machines.open(name);
    String shown = Answers.name(machine);
    Rows.Row row = Rows.Row.of(machine);
    if (row.node().isEmpty()) {
      throw new RefusedException("machine %s waits for a node: %s".formatted(shown, row.detail()));
    }
    String path = "/components/%s/machines/%s/console".formatted(component, Names.part(shown));
    typed.addAll(lines);
    exchange(fleet.nodes().withId(row.node()), path);
    if (follow) {
      Thread.ofPlatform()
          .daemon()
          .start(
              () ->
                  new BufferedReader(new InputStreamReader(System.in, UTF_8))
                      .lines()
                      .forEach(typed::add));
      follow(machines, row, path);
    }
    return ExitCodes.DONE;
  }

  private void follow(Rows machines, Rows.Row first, String path) {
    for (Rows.Row machine = first;
        !machine.ended();
        machine = Rows.Row.of(machines.ofTask(first.task()))) {
      try {
        ApiClient host = fleet.nodes().withId(machine.node());
        while (!out().checkError()) {
          exchange(host, path);
          Polling.pause(POLL);
        }
        return;
      } catch (RefusedException e) {
        // The machine is moving or has ended, which its task shows.
        Polling.pause(POLL);
      }
    }
  }

  private void exchange(ApiClient host, String path) {
    for (String line = typed.poll(); line != null; line = typed.poll()) {
      var _ = host.post(path, "text/plain", (line + "\n").getBytes(UTF_8));
    }
    JsonNode page = host.get(path + "?after=" + Protocol.encode(cursor));
    Page read = Records.read(page, Page.class);
    cursor = read.next();
    String text = read.text();
    if (!output.isForPrograms()) {
      out().print(TerminalText.block(CONTROLS.matcher(text).replaceAll(""), 0));
    } else if (!follow || !text.isEmpty()) {
      print(output.each(page, _ -> text));
    }
    out().flush();
  }
}
