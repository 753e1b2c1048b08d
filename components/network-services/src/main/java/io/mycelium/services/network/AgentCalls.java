package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Questions to the nodes that run {@code network.serve}: one JSON object each way on a stream. */
record AgentCalls(ComponentContext context) {
  static final String PING = "network.ping";
  static final String PLAN = "network.plan";
  static final String STATUS = "network.status";

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Answers a question. */
  interface Handler {
    Map<String, @Nullable Object> answer(String question, Fields input) throws InterruptedException;
  }

  Registration serve(Handler handler) {
    return context
        .messaging()
        .onStream(
            LIMIT,
            (_, question, stream) -> {
              try (stream) {
                write(stream, handler.answer(question, read(stream)));
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  Fields call(NodeId node, String question, Map<String, @Nullable Object> input)
      throws IOException {
    try (ByteChannel stream = context.messaging().open(node, question, LIMIT)) {
      write(stream, input);
      return read(stream);
    }
  }

  /** Asks all reachable nodes at once; returns the answers of those that gave one. */
  Map<NodeId, Fields> callAll(String question, Map<String, @Nullable Object> input)
      throws InterruptedException {
    Map<NodeId, Future<Fields>> calls = new TreeMap<>();
    for (Members.Member member : context.members().all()) {
      if (member.reachable()) {
        calls.put(
            member.node(), context.executor().submit(() -> call(member.node(), question, input)));
      }
    }
    Map<NodeId, Fields> answers = new TreeMap<>();
    for (Map.Entry<NodeId, Future<Fields>> call : calls.entrySet()) {
      try {
        answers.put(call.getKey(), call.getValue().get());
      } catch (ExecutionException e) {
        context.log().debug("node %s: %s".formatted(call.getKey().shortForm(), e.getCause()));
      }
    }
    return answers;
  }

  private static void write(ByteChannel stream, Map<String, @Nullable Object> value)
      throws IOException {
    new DataOutputStream(Channels.newOutputStream(stream))
        .writeUTF(new String(Json.bytes(value), UTF_8));
  }

  private static Fields read(ByteChannel stream) throws IOException {
    return Fields.of(
        new DataInputStream(Channels.newInputStream(stream)).readUTF().getBytes(UTF_8));
  }
}
