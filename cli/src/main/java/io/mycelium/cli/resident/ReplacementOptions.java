package io.mycelium.cli.resident;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Outages;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.resident.Replacement.Progress;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Sends a {@link Replacement}, and shows its progress until it ends. */
final class ReplacementOptions {
  private static final Duration POLL = Duration.ofMillis(500);

  @Option(names = "--detach", description = "Returns as soon as the fleet has the request.")
  private boolean detach;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the end, in seconds (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "600")
  private Duration limit = Duration.ZERO;

  int follow(Replacement kind, Call<Void, Resource> order, FleetCommand verb) {
    FleetOptions fleet = verb.fleet;
    JsonNode answer = verb.ask(order);
    ServiceFacts begun = Answers.facts(answer, ServiceFacts.class);
    String name = begun.service();
    String goesOn =
        "the fleet carries it out by itself; see 'mycelium describe service %s%s'"
            .formatted(name, fleet.asOptions());
    if (detach) {
      return verb.done(answer, "The %s has begun, and %s.".formatted(kind, goesOn));
    }
    ProgressLines lines = new ProgressLines(verb.err(), kind + ": ");
    Consumer<String> progress =
        text -> lines.accept(TerminalText.line(verb.output.display().named(text)));
    Outages outages = new Outages(fleet, progress);
    Deadline end = Deadline.after(limit);
    ServiceFacts now = begun;
    String shown = "";
    while (kind.of(begun, now) == Progress.UNDER_WAY) {
      if (end.isOver()) {
        throw new RefusedException(
            "the %s has not ended after %d s (%s), but %s"
                .formatted(kind, limit.toSeconds(), status(now), goesOn));
      }
      if (shown.isEmpty()) {
        progress.accept("if this command ends early, " + goesOn);
      }
      if (!shown.equals(status(now))) {
        shown = status(now);
        progress.accept(shown);
      }
      Polling.pause(POLL);
      answer =
          outages
              .ask(client -> client.json(ResourcesApi.one(ResourceKind.SERVICES, name)))
              .orElse(answer);
      now = Answers.facts(answer, ServiceFacts.class);
    }
    if (kind.of(begun, now) == Progress.FAILED) {
      throw new RefusedException(
          now.state().equals("failing")
              ? "service %s is %s. It keeps trying; see 'mycelium service logs %s%s'"
                  .formatted(name, status(now), name, fleet.asOptions())
              : "service %s is %s".formatted(name, status(now)));
    }
    return verb.done(
        answer, "The %s has ended: service %s is %s.".formatted(kind, name, status(now)));
  }

  private static String status(ServiceFacts service) {
    return "%s, with %d healthy of %d wanted%s%s"
        .formatted(
            service.state(),
            service.healthy(),
            service.wanted(),
            service.version().isEmpty() ? "" : " in version " + service.version(),
            service.reason().isEmpty() ? "" : "; " + service.reason());
  }
}
