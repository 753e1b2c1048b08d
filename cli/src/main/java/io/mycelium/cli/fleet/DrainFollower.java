package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.NodeData;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi.DrainFacts;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Orders a drain or a resume, prints the answer, and shows the progress until it ends. */
record DrainFollower(ApiClient client, OutputCommand command) {
  private static final Duration POLL = Duration.ofMillis(50);

  /** Returns the finished work; empty if the node is of a version that leaves it to the caller. */
  Optional<DrainWork> follow(Call<Void, Resource> order, boolean drained) {
    Call<Void, Resource> call = order.query("id", UUID.randomUUID());
    boolean printed = false;
    int shown = 0;
    while (true) {
      JsonNode answer = client.json(call);
      DrainFacts facts = Answers.facts(answer, DrainFacts.class);
      Optional<DrainWork> work = Optional.ofNullable(facts.work());
      Answers.editable(answer).remove("work");
      if (work.isPresent()) {
        shown = show(work.get(), shown);
      }
      if (!printed && (work.isEmpty() || facts.drained() == drained)) {
        command.show(answer);
        printed = true;
      }
      if (work.filter(DrainWork::isRunning).isEmpty()) {
        return work;
      }
      Polling.pause(POLL);
    }
  }

  /** Follows an order that moves nothing; the problems of its work do not fail the command. */
  void followAndNote(Call<Void, Resource> order, NodeData data, NodeData.Step step)
      throws InterruptedException {
    Optional<DrainWork> work = follow(order, step == NodeData.Step.DRAIN);
    if (work.isEmpty()) {
      data.tell(step);
      return;
    }
    notes(work.get()).ifPresent(data::note);
    if (!work.get().reason().isEmpty()) {
      data.note("the components that keep data may not have been told: " + work.get().reason());
    }
  }

  /** The last copies that are left, and the components that did not answer. */
  Optional<String> notes(DrainWork work) {
    return Optional.of(command.output.display().named(String.join(". ", work.notes())))
        .filter(text -> !text.isEmpty());
  }

  void say(String text) {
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
