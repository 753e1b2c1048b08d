package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.NodeData;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.DrainWork;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine;

/** Gives a drain or a resume, prints the answer, and shows the fleet's work until it ends. */
record DrainFollower(ApiClient client, OutputOptions output, CommandLine line) {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final String WORK = "work";

  /** Returns the finished work; empty if the node is of a version that leaves it to the caller. */
  Optional<DrainWork> follow(Call<Void, Resource> order, boolean drained) {
    Call<Void, Resource> call = order.query("id", UUID.randomUUID());
    boolean printed = false;
    int shown = 0;
    while (true) {
      JsonNode answer = client.json(call);
      JsonNode json = answer.path("facts") instanceof ObjectNode facts ? facts.remove(WORK) : null;
      Optional<DrainWork> work =
          Optional.ofNullable(json).map(each -> Records.read(each, DrainWork.class));
      if (work.isPresent()) {
        shown = show(work.get(), shown);
      }
      if (!printed && (work.isEmpty() || answer.at("/facts/drained").asBoolean() == drained)) {
        line.getOut().printf("%s%n", output.one(answer)).flush();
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
    return Optional.of(output.display().named(String.join(". ", work.notes())))
        .filter(text -> !text.isEmpty());
  }

  void say(String text) {
    line.getErr().printf("%s%n", TerminalText.line(output.display().message(text))).flush();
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
