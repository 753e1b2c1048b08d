package io.mycelium.cli.exec;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A job as Snakemake's job script describes it. Does no I/O.
 *
 * @param script the shell commands that run it on a node
 * @param properties the JSON of the script's line {@code # properties}
 */
record SnakemakeJob(String script, JsonNode properties) {
  private static final String PROPERTIES = "# properties = ";
  private static final Pattern PYTHON = Pattern.compile("(\\S+) -m snakemake ");
  private static final Pattern VARIABLE = Pattern.compile("(?:^|\\s)(\\w+)=");

  /** A text as Python writes it. */
  private static final Pattern QUOTED =
      Pattern.compile("'(?:\\\\.|[^'\\\\])*+'|\"(?:\\\\.|[^\"\\\\])*+\"");

  private static final Pattern TRIGGERS = Pattern.compile("--rerun-triggers( '?[a-z][a-z-]*'?)+");
  private static final Pattern SNAKEFILE = Pattern.compile("--snakefile '([^']+)'");

  /** Snakemake itself runs beside a job's command. */
  private static final long OWN_MEGABYTES = 200;

  /** {@code sent} are the variables whose values may be stored. */
  static SnakemakeJob parse(String text, List<String> sent) {
    Optional<String> properties =
        text.lines().filter(line -> line.startsWith(PROPERTIES)).findFirst();
    String commands =
        text.lines().filter(line -> !line.startsWith("#")).collect(Collectors.joining("\n"));
    Matcher python = PYTHON.matcher(commands);
    if (properties.isEmpty() || !python.find()) {
      throw new RefusedException(
          "the job script lacks the line '# properties' or the call of Snakemake; use Snakemake's own script");
    }
    String before = commands.substring(0, python.start());
    Optional<String> variable =
        VARIABLE
            .matcher(QUOTED.matcher(before).replaceAll("''"))
            .results()
            .map(found -> found.group(1))
            .filter(name -> !sent.contains(name))
            .findFirst();
    if (variable.isPresent()) {
      throw new RefusedException(
          "the value of the variable %s would be stored in the event log, where viewers can read it; allow that with '--env %1$s' in the profile's script 'submit', or let the rule read a secret of the shell instead"
              .formatted(variable.get()));
    }
    // The node or the shell's environment may have Snakemake elsewhere than this machine.
    String found = "$(command -v snakemake || echo %s -m snakemake) ".formatted(python.group(1));
    // After a checkpoint, the job looks at earlier rules too. Its copies have one time, which would
    // count as a changed script and run those rules again.
    String arguments =
        TRIGGERS.matcher(commands.substring(python.end())).replaceFirst("--rerun-triggers mtime");
    byte[] json = properties.get().substring(PROPERTIES.length()).getBytes(StandardCharsets.UTF_8);
    try {
      return new SnakemakeJob(
          before + found + arguments,
          Json.MAPPER.reader().with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).readTree(json));
    } catch (IOException e) {
      throw new RefusedException(
          "the properties of the job script are no JSON: " + e.getMessage(), e);
    }
  }

  boolean isGroup() {
    return properties.path("type").asText().equals("group");
  }

  /** The paths of its "input", "output" or "log". */
  List<String> paths(String kind) {
    return properties.path(kind).valueStream().map(JsonNode::asText).toList();
  }

  Optional<String> snakefile() {
    return SNAKEFILE.matcher(script).results().map(found -> found.group(1)).findFirst();
  }

  /** The task options for its threads, memory and time. */
  Map<String, String> options() {
    Map<String, String> options = new TreeMap<>();
    options.put("cpus", Integer.toString(Math.max(1, properties.path("threads").asInt(1))));
    resource("mem_mb").ifPresent(size -> options.put("memory", (size + OWN_MEGABYTES) + "MB"));
    resource("runtime").ifPresent(minutes -> options.put("time-limit", minutes + "min"));
    return options;
  }

  private Optional<Long> resource(String name) {
    JsonNode value = properties.path("resources").path(name);
    if (value.isMissingNode() || value.isNull() || value.asText().equals("<TBD>")) {
      return Optional.empty();
    }
    if (!value.asText().matches("[0-9]{1,12}")) {
      throw new RefusedException(
          "the resource %s is '%s'; give a whole number".formatted(name, value.asText()));
    }
    return Optional.of(value.asLong()).filter(amount -> amount > 0);
  }
}
