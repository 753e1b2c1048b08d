package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.NodesApi.DrainFacts;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Sends a drain or a resume to a node, and shows the progress of its work until that ends. */
public record DrainFollower(ApiClient client, OutputCommand command) {
  private static final Duration POLL = Duration.ofMillis(50);

  /** Returns the finished work. Prints the node's answer once, when {@code isDue} first holds. */
  public DrainWork follow(Call<Void, Resource> order, Predicate<DrainFacts> isDue) {
    Call<Void, Resource> call = order.query("id", UUID.randomUUID());
    boolean printed = false;
    int shown = 0;
    while (true) {
      JsonNode answer = client.json(call);
      DrainFacts facts = Answers.facts(answer, DrainFacts.class);
      DrainWork work = facts.work();
      // COMPAT(0.6): a node of 0.4.0 may answer without the work.
      if (work == null) {
        throw tooOld("It has not told the components that keep data");
      }
      Answers.editable(answer).remove("work");
      shown = show(work, shown);
      if (!printed && isDue.test(facts)) {
        command.show(answer);
        printed = true;
      }
      if (!work.isRunning()) {
        return work;
      }
      Polling.pause(POLL);
    }
  }

  /** Follows an order that empties nothing; the problems of its work do not fail the command. */
  public void followAndNote(Call<Void, Resource> order, boolean drained) {
    DrainWork work = follow(order, facts -> facts.drained() == drained);
    notes(work).ifPresent(this::note);
    if (!work.reason().isEmpty()) {
      note("the components that keep data may not have been told: " + work.reason());
    }
  }

  /** Refuses a node that would ignore this parameter of a drain, and so do something else. */
  public void requireParameter(String name) {
    // COMPAT(0.6): nodes since 0.5.0 know all these parameters.
    if (client
        .json(NodesApi.GET_OPEN_API.at())
        .path("paths")
        .path(NodesApi.DRAIN_NODE.name().path())
        .at("/post/parameters")
        .valueStream()
        .noneMatch(parameter -> parameter.path("name").asText().equals(name))) {
      throw tooOld("Nothing was changed");
    }
  }

  private static RefusedException tooOld(String effect) {
    return new RefusedException(
        "the node that was asked is of an older version, which does not do this itself. %s; run this command with the 'mycelium' of that version, or against an upgraded node"
            .formatted(effect));
  }

  /** The last copies that are left, and the components that did not answer. */
  public Optional<String> notes(DrainWork work) {
    return Optional.of(command.output.display().named(String.join(". ", work.notes())))
        .filter(text -> !text.isEmpty());
  }

  /** Prints a problem that does not fail the command. */
  public void note(String problem) {
    command.note("note: " + TerminalText.line(problem));
  }

  private void say(String text) {
    command.note(TerminalText.line(command.output.display().message(text)));
  }

  private int show(DrainWork work, int shown) {
    int all = work.linesBefore() + work.lines().size();
    // Another node, which has taken the work over, counts from the start.
    int first = all < shown ? 0 : Math.max(0, shown - work.linesBefore());
    for (DrainWork.DrainLine each : work.lines().subList(first, work.lines().size())) {
      Double done = each.progress();
      say((done == null ? "" : ProgressBar.of(done) + " ") + each.text());
    }
    return all;
  }
}
