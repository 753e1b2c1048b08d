package io.mycelium.cli.declared;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.publish.PublishCommand;
import io.mycelium.fleet.api.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Runs {@code mycelium publish} for a declared command, on that command's fleet. */
final class FolderPublisher {
  private static final List<String> FLEET_OPTIONS =
      List.of("--context", "--data", "--node", "--url");

  private FolderPublisher() {}

  /** Returns the release as NAME@VERSION. An unchanged folder keeps its release. */
  static String publish(String folder, @Nullable Path key, CommandLine caller) {
    List<String> arguments = new ArrayList<>(List.of("--output=JSON"));
    for (String option : FLEET_OPTIONS) {
      if (caller.getParseResult().hasMatchedOption(option)) {
        arguments.add(
            option + "=" + caller.getParseResult().matchedOption(option).stringValues().getLast());
      }
    }
    if (key != null) {
      arguments.add("--key=" + key);
    }
    arguments.addAll(List.of("--", folder));
    StringWriter answer = new StringWriter();
    // The root's factory has the sources of passphrases.
    CommandLine line =
        new CommandLine(
                PublishCommand.class, caller.getCommandSpec().root().commandLine().getFactory())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setExpandAtFiles(false)
            .setOut(new PrintWriter(answer))
            .setErr(caller.getErr());
    var _ = line.parseArgs(arguments.toArray(String[]::new));
    var _ = line.<PublishCommand>getCommand().call();
    JsonNode facts =
        Json.readObject(answer.toString().getBytes(UTF_8), "the answer of publish").path("facts");
    String release = facts.path("release").asText();
    caller
        .getErr()
        .printf(
            "%s is %s.%n",
            TerminalText.line(release),
            facts.path("fresh").asBoolean(true) ? "published" : "unchanged")
        .flush();
    return release;
  }
}
