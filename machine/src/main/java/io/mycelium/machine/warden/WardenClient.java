package io.mycelium.machine.warden;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.warden.WardenCall.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the warden of a fleet directory and calls it. */
public final class WardenClient {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);

  // A long operation reports its progress every second.
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(60);

  private static final Duration STATE_LIMIT = Duration.ofSeconds(2);

  private final WardenState state;

  private WardenClient(WardenState state) {
    this.state = state;
  }

  /** The warden that runs on a directory, if one does. */
  public static Optional<WardenClient> find(Path root) {
    return WardenState.read(root).filter(WardenState::isRunning).map(WardenClient::new);
  }

  /** The state file's content when the warden was found. */
  public WardenState state() {
    return state;
  }

  /**
   * The nodes as the warden knows them. It is asked only if its file names a process that has
   * ended, since it may be unable to write that file.
   */
  public List<WardenState.NodeState> nodes() {
    if (state.nodes().stream().allMatch(node -> node.pid() == 0 || node.isRunning())) {
      return state.nodes();
    }
    Answer answer;
    try {
      answer = answerTo(new WardenCall.Order(state.secret(), "state", ""), STATE_LIMIT, _ -> {});
    } catch (WardenException silent) {
      return state.nodes();
    }
    return answer.kind() == Answer.Kind.DONE
        ? parse(answer.text(), WardenState.class).nodes()
        : state.nodes();
  }

  /** Gives an order and waits for its end. */
  public String order(String verb, String argument) {
    return order(verb, argument, progress -> {});
  }

  /**
   * Gives an order and waits for its end.
   *
   * @param argument the name of a node, a file, or nothing; as the verb wants it
   * @param progress receives the progress of a long operation
   */
  public String order(String verb, String argument, Consumer<String> progress) {
    return call(new WardenCall.Order(state.secret(), verb, argument), progress);
  }

  /** What a restart of this warden would involve. */
  public RestartPlan restartPlan() {
    return parse(order("restart-plan", ""), RestartPlan.class);
  }

  /** Has the next program check the directory, in the warden's environment. */
  public void checkRestart(RestartOrder next) {
    order("restart-check", Json.write(next));
  }

  /** Begins a restart, and returns the process that starts the next warden. */
  public ProcessMark restart(RestartOrder next) {
    return parse(order("restart", Json.write(next)), ProcessMark.class);
  }

  static <T> T parse(String json, Class<T> type) {
    try {
      return Json.MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new WardenException("not a message of a warden: " + e.getOriginalMessage(), e);
    }
  }

  /** Tells why a node can't run. */
  void report(String name, ControlLine.Refused why) {
    call(new WardenCall.Report(state.secret(), name, ProcessMark.current(), why), progress -> {});
  }

  private String call(WardenCall call, Consumer<String> progress) {
    Answer answer = answerTo(call, ANSWER_LIMIT, progress);
    if (answer.kind() != Answer.Kind.DONE) {
      throw new WardenException(answer.text());
    }
    return answer.text();
  }

  private Answer answerTo(WardenCall call, Duration limit, Consumer<String> progress) {
    try (LineSocket socket = LineSocket.connect(state.controlPort(), CONNECT_LIMIT)) {
      socket.limitReads(limit);
      socket.write(call);
      Answer answer = socket.read(Answer.class);
      while (answer.kind() == Answer.Kind.PROGRESS) {
        progress.accept(answer.text());
        answer = socket.read(Answer.class);
      }
      return answer;
    } catch (IOException e) {
      throw new WardenException(
          "the warden (process %d) did not carry out the command: %s".formatted(state.pid(), e), e);
    }
  }

  /** Waits for the end of the warden's process; false if it still runs after the time. */
  public boolean awaitEnd(Duration limit) {
    return state.process().awaitEnd(limit);
  }
}
