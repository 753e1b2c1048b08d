package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleFacts;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The jobs and schedules that run in the name of a token. */
final class OwnedWork {
  private static final int MAX_NAMED = 10;

  private OwnedWork() {}

  /** Says what becomes of them, and names them if the fleet answers. */
  static String afterRevocation(String token, Supplier<ApiClient> fleet) {
    boolean isLogin = token.startsWith(Principal.PERSON);
    String effect =
        "any jobs and schedules of it " + (isLogin ? "go on" : "start no further tasks");
    List<String> work;
    try {
      work = of(token, fleet.get());
    } catch (RefusedException _) {
      // The fleet is down, or the caller has revoked their own token.
      return effect;
    }
    String remedy =
        isLogin
            ? "Stop them with 'mycelium job cancel' and 'mycelium schedule remove'"
            : "To continue them, create a token with the same name and role";
    return work.isEmpty()
        ? effect
        : "%s: %s. %s".formatted(effect, TerminalText.some(work, MAX_NAMED), remedy);
  }

  private static List<String> of(String token, ApiClient client) {
    JsonNode schedules = client.json(ResourcesApi.all(ResourceKind.SCHEDULES));
    JsonNode jobs = client.json(ResourcesApi.all(ResourceKind.JOBS).query("state", "running"));
    return Stream.concat(
            Answers.each(Answers.items(schedules), ScheduleFacts.class)
                .filter(schedule -> schedule.principal().equals(token))
                .map(schedule -> "schedule " + schedule.schedule()),
            Answers.each(Answers.items(jobs), JobFacts.class)
                .filter(job -> job.principal().equals(token))
                .map(job -> "job " + job.job()))
        .toList();
  }
}
