package io.mycelium.cli.demo;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.Verbs;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.output.Table;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.AuditApi.EventFacts.Sealed;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs commands for one fleet, and prints them as they would be typed. */
final class Shell {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

  private final Verbs verbs;
  private final PrintWriter out;
  private final LongSupplier nanos;
  private final Map<String, String> substitutes = new HashMap<>();

  /** A shell that prints its commands to {@code out}. */
  Shell(Supplier<CommandLine> program, Path fleet, PrintWriter out, LongSupplier nanos) {
    this.verbs = new Verbs(program, fleet);
    this.out = out;
    this.nanos = nanos;
  }

  /** From now on, commands get {@code actual} for the word {@code shown}, which has no secret. */
  void substitute(String shown, String actual) {
    substitutes.put(shown, actual);
  }

  private Verbs.Ended shown(String... verb) {
    out.println("  $ mycelium " + Table.shortened(String.join(" ", verb)));
    out.flush();
    Verbs.Ended ended =
        verbs.execute(Stream.of(verb).map(word -> substitutes.getOrDefault(word, word)).toList());
    return new Verbs.Ended(List.of(verb), ended.code(), ended.output(), ended.errors());
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String... verb) {
    return checked(shown(verb));
  }

  private static String checked(Verbs.Ended ended) {
    StepFailedException.require(ended.code() == 0, ended.toString());
    return ended.output();
  }

  /** Runs a verb that must be refused; returns the refusal. */
  String refused(String... verb) {
    Verbs.Ended ended = shown(verb);
    StepFailedException.require(ended.code() == 1, "expected a refusal: " + ended);
    String refusal = ended.errors().strip();
    say("refused: " + refusal);
    return refusal;
  }

  /** Shows a line below the verb. */
  void say(String line) {
    out.println("    " + Table.shortened(line));
    out.flush();
  }

  /** The output of a verb that must succeed; not shown. */
  String output(String... verb) {
    return checked(verbs.execute(List.of(verb)));
  }

  /** The answer of a verb that prints JSON; not shown. */
  JsonNode json(String... verb) {
    List<String> all = new ArrayList<>(List.of(verb));
    all.addAll(List.of("-o", "json"));
    return parse(checked(verbs.execute(all)));
  }

  /** The nodes, as {@code get nodes} lists them with these options. */
  List<ListedNode> nodes(String... options) {
    return ListedNode.of(
        json(Stream.concat(Stream.of("get", "nodes"), Stream.of(options)).toArray(String[]::new)));
  }

  /** The node of this name or id. */
  ListedNode node(String wanted, String... options) {
    return nodes(options).stream()
        .filter(node -> node.id().equals(wanted) || node.label().equals(wanted))
        .findFirst()
        .orElseThrow(() -> new StepFailedException("there is no node " + wanted));
  }

  /** The logged events of the entities whose ids have this prefix. */
  List<Sealed> events(String idPrefix) {
    return eventLines(idPrefix).stream()
        .map(line -> Answers.facts(parse(line), Sealed.class))
        .toList();
  }

  /** The same as the verb prints them. */
  List<String> eventLines(String idPrefix) {
    return output("events", "--id", idPrefix, "-o", "json").lines().toList();
  }

  static JsonNode parse(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new StepFailedException("not JSON: " + e.getOriginalMessage());
    }
  }

  /** Polls until there is a value, within a limit. */
  <T> T await(String what, Duration limit, Supplier<Optional<T>> look) {
    long end = nanos.getAsLong() + limit.toNanos();
    try {
      while (nanos.getAsLong() - end < 0) {
        Optional<T> seen = look.get();
        if (seen.isPresent()) {
          return seen.get();
        }
        Deadline.pause(LOOK_AGAIN);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new StepFailedException("%s was not seen within %s".formatted(what, limit));
  }
}
