package io.mycelium.actors.resident;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.resident.ResidentState.Run;
import io.mycelium.actors.resident.ResidentState.Stage;
import io.mycelium.actors.task.NetworkTask;
import io.mycelium.actors.task.Placement;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends a resident's commands to its tasks, and keeps their last answers. */
final class ResidentTasks {
  /** Tasks that run steadily are asked in one of so many rounds; they report their end at once. */
  private static final int STEADY_ROUNDS = 5;

  private final Entities entities;
  private final Cause cause;
  private final ActorRef<TaskReply> replyTo;
  private final Map<TaskId, Observation> observations = new HashMap<>();
  private long round;

  ResidentTasks(Entities entities, Cause cause, ActorRef<TaskReply> replyTo) {
    this.entities = entities;
    this.cause = cause;
    this.replyTo = replyTo;
  }

  Map<TaskId, Observation> observations() {
    return Collections.unmodifiableMap(observations);
  }

  /** Carries out events that were just stored. */
  void carryOut(List<ResidentEvent> events, ResidentState state) {
    for (ResidentEvent event : events) {
      if (event instanceof ResidentEvent.TaskStarted started) {
        submit(state, started.node(), started.task(), started.version());
      } else if (event instanceof ResidentEvent.TaskStopping stopping) {
        cancel(stopping.task());
      }
    }
    observations
        .keySet()
        .retainAll(state.runs().values().stream().map(Run::task).collect(Collectors.toSet()));
  }

  /** Repeats what may have been lost, and asks the tasks how they are. */
  void poll(ResidentState state, Situation situation) {
    round++;
    for (Run run : state.runs().values()) {
      if (situation.of(run).filter(Observation::hasEnded).isPresent()) {
        continue;
      }
      if (run.stage() == Stage.STOPPING) {
        cancel(run.task());
      } else if (round % STEADY_ROUNDS == 0 || !situation.isSteady(run)) {
        tell(run.task(), new TaskCommand.Describe(replyTo));
      }
    }
  }

  /** Takes an answer; returns whether it says that a task of the resident has ended. */
  boolean answered(ResidentState state, TaskReply reply, Duration now) {
    TaskId task =
        switch (reply) {
          case TaskReply.Accepted is -> is.task();
          case TaskReply.Refused is -> is.task();
          case TaskReply.Unknown is -> is.task();
          case TaskReply.Description is -> is.task();
        };
    state.runs().entrySet().stream()
        .filter(each -> each.getValue().task().equals(task))
        .forEach(each -> answered(state, each.getKey(), each.getValue(), reply, now));
    Observation seen = observations.get(task);
    return seen != null && seen.hasEnded();
  }

  private void answered(ResidentState state, NodeId node, Run run, TaskReply reply, Duration now) {
    TaskId task = run.task();
    switch (reply) {
      case TaskReply.Accepted _ -> {}
      case TaskReply.Description is -> {
        String detail =
            is.nodes().stream()
                .filter(refusal -> refusal.node().equals(node))
                .map(Placement.NotHere::reason)
                .findFirst()
                .orElse(is.detail());
        observe(task, is.phase(), is.attempt(), detail, now);
      }
      // Either the submission, or the cancellation of a task that has ended.
      case TaskReply.Refused is -> observe(task, Phase.FAILED, 0, is.text(), now);
      case TaskReply.Unknown _ -> {
        if (run.stage() == Stage.STARTED && run.revision() == state.revision()) {
          submit(state, node, task, run.version());
        } else {
          observe(task, Phase.CANCELLED, 0, "it was never submitted", now);
        }
      }
    }
  }

  private void observe(TaskId task, Phase phase, long attempt, String detail, Duration now) {
    Observation last = observations.get(task);
    Observation next = Observation.after(last, phase, attempt, detail, now);
    observations.put(task, next);
    if (next.isRunning() && (last == null || !last.isRunning())) {
      tell(task, new TaskCommand.AwaitEnd(replyTo));
    }
  }

  private void submit(ResidentState state, NodeId node, TaskId task, Version version) {
    NetworkTask body = Objects.requireNonNull(state.rule()).task(node, version);
    tell(task, new TaskCommand.Submit(body, cause, replyTo));
  }

  private void cancel(TaskId task) {
    tell(task, new TaskCommand.Cancel(cause, replyTo));
  }

  private void tell(TaskId task, TaskCommand command) {
    entities.tell(TaskActor.KEY, task.value(), command);
  }
}
