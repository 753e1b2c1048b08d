package io.mycelium.storage;

import static io.mycelium.storage.volume.VolumeException.FIELDS;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.Tasks;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.support.Fields;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** Runs an operation on another node, as a child task whose result keeps the type of a refusal. */
record Forwarding(Storage storage, TaskContext parent) {
  static final String OPERATION = "forwarded";

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int MAX_WAITING_POLLS = 60;

  /** What the child task does. */
  interface Handler {
    Object handle(String operation, Fields input) throws InterruptedException;
  }

  Fields call(NodeId node, String operation, Map<String, ?> input) throws InterruptedException {
    if (!storage.isUp(node)) {
      throw unavailable(node, "it is down");
    }
    String name = operation + "-" + UUID.randomUUID();
    byte[] request = Json.bytes(Map.of("operation", operation, "input", input));
    Tasks.Spec spec =
        Tasks.Spec.of(name, parent.task(), storage.context().component(), OPERATION, request);
    try {
      var _ = storage.context().tasks().submit(spec.on(node));
      return await(node, name);
    } catch (UncheckedIOException e) {
      throw unavailable(node, String.valueOf(e.getMessage()));
    }
  }

  private Fields await(NodeId node, String name) throws InterruptedException {
    Tasks tasks = storage.context().tasks();
    for (int waited = 0; ; ) {
      Tasks.Status status = tasks.await(name, POLL);
      if (status.state() == Tasks.State.SUCCEEDED) {
        Fields answer = FIELDS.read(status.result());
        if (answer.has("reason")) {
          throw new VolumeException(Reason.valueOf(answer.text("reason")), answer.text("message"));
        }
        return answer.object("result");
      }
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (status.ended()
          || (status.state() == Tasks.State.WAITING && ++waited > MAX_WAITING_POLLS)) {
        tasks.cancel(name);
        throw unavailable(node, status.detail());
      }
      parent.progress(0, status.detail());
    }
  }

  /** The child's side. */
  static Object answer(Fields request, Handler handler) throws InterruptedException {
    try {
      return Map.of("result", handler.handle(request.text("operation"), request.object("input")));
    } catch (VolumeException e) {
      return Map.of("reason", e.reason(), "message", String.valueOf(e.getMessage()));
    }
  }

  private static VolumeException unavailable(NodeId node, String why) {
    return new VolumeException(
        Reason.UNAVAILABLE,
        "node %s is needed, but can't do it: %s; see 'mycelium get nodes'".formatted(node, why));
  }
}
