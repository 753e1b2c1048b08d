package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits until a fact has a value. */
@Command(name = "wait", description = "Waits until a field of a resource has the given value.")
public final class WaitCommand extends FleetCommand {
  private static final Duration POLL = Duration.ofMillis(200);

  @Mixin private final KindParameter what = new KindParameter();

  @Parameters(index = "1", paramLabel = "NAME", description = "The resource's full name.")
  private String name = "";

  @Option(
      names = "--for",
      required = true,
      paramLabel = "FACT=VALUE",
      description = "For example state=succeeded.")
  private String condition = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The timeout in seconds (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "60")
  private Duration limit = Duration.ZERO;

  @Override
  public Integer call() throws InterruptedException {
    int equals = condition.indexOf('=');
    if (equals < 1) {
      throw usage("--for '%s' is not FACT=VALUE".formatted(condition));
    }
    String fact = condition.substring(0, equals);
    String wanted = condition.substring(equals + 1);
    ApiClient client = fleet.client();
    Deadline end = Deadline.after(limit);
    String whole = fleet.resourceName(what.kind(), name);

    String seen = "nothing";
    String shown = "";
    Optional<Unfinished> open = Optional.empty();
    do {
      for (JsonNode item : Answers.items(client.json(ResourcesApi.all(what.kind())))) {
        if (Answers.name(item).equals(whole)) {
          seen = item.path("facts").path(fact).asText();
          open = unfinished(item);
          if (seen.equalsIgnoreCase(wanted) || output.display().message(seen).equals(wanted)) {
            return done(item, has(fact, seen));
          }
        }
      }
      if (!shown.equals(seen)) {
        note("wait: " + has(fact, seen));
        shown = seen;
      }
      Deadline.pause(POLL);
    } while (!end.isOver());
    RefusedException late =
        new RefusedException(
            "%s and not %s after %d s".formatted(has(fact, seen), wanted, limit.toSeconds()));
    throw open.map(work -> work.addedTo(late)).orElse(late);
  }

  private Optional<Unfinished> unfinished(JsonNode item) {
    if (what.kind() == ResourceKind.TASKS && !new Task(item).hasEnded()) {
      return Optional.of(Unfinished.task(new Task(item).id(), fleet));
    }
    return what.kind() == ResourceKind.JOBS && !Answers.facts(item, JobFacts.class).hasEnded()
        ? Optional.of(Unfinished.job(name, fleet))
        : Optional.empty();
  }

  private String has(String fact, String value) {
    return TerminalText.line(
        "%s '%s' has %s=%s"
            .formatted(what.kind().path(), name, fact, output.display().message(value)));
  }
}
