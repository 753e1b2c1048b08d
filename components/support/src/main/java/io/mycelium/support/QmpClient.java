package io.mycelium.support;

import io.mycelium.api.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client of the QEMU Machine Protocol, with one command in flight. Anything that breaks the
 * protocol closes it for good, since the state of the guest is then unknown.
 */
public final class QmpClient {
  /** The reason when QEMU has closed the connection. */
  public static final String ENDED = "QEMU has ended";

  static final int MAX_LINE_BYTES = 1 << 20;

  /** Hears events on the reading thread, before the reply that follows them. */
  public interface Listener {
    /** QEMU has sent an event. */
    default void event(String name, Map<?, ?> data) {}

    /** The connection has ended. */
    default void closed() {}
  }

  private final ByteChannel channel;
  private final Duration answerLimit;
  private final Function<String, RuntimeException> failure;
  private final BlockingQueue<Map<?, ?>> replies = new LinkedBlockingQueue<>(2);
  private final AtomicReference<@Nullable String> closed = new AtomicReference<>();
  private long lastId;

  /** A client whose commands fail with the exception that {@code failure} makes for a message. */
  public QmpClient(
      ByteChannel channel, Duration answerLimit, Function<String, RuntimeException> failure) {
    this.channel = channel;
    this.answerLimit = answerLimit;
    this.failure = failure;
  }

  /** Reads until the connection ends; give it a thread of its own. */
  public void read(Listener listener) {
    ByteBuffer buffer = ByteBuffer.allocate(8192);
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      while (channel.read(buffer.clear()) >= 0) {
        for (int at = 0; at < buffer.position(); at++) {
          if (buffer.get(at) == '\n') {
            dispatch(Json.object(line.toByteArray()), listener);
            line.reset();
          } else if (line.size() < MAX_LINE_BYTES) {
            line.write(buffer.get(at));
          } else {
            throw new IllegalArgumentException("a line exceeds %d bytes".formatted(MAX_LINE_BYTES));
          }
        }
      }
    } catch (IllegalArgumentException e) {
      close(garbage(String.valueOf(e.getMessage())));
    } catch (IOException e) {
      close(ENDED);
    } finally {
      close(ENDED);
      listener.closed();
    }
  }

  private void dispatch(Map<String, @Nullable Object> message, Listener listener) {
    if (message.get("event") instanceof String name) {
      listener.event(name, message.get("data") instanceof Map<?, ?> data ? data : Map.of());
    } else if (!message.containsKey("QMP")
        && !(message.containsKey("id") && replies.offer(message))) {
      throw new IllegalArgumentException("a message is neither an event nor an expected reply");
    }
  }

  private static String garbage(String detail) {
    return "QEMU sent something other than QMP (%s); check that the program is an intact QEMU"
        .formatted(detail);
  }

  /** Runs a command without arguments. */
  public Object execute(String command) throws InterruptedException {
    return execute(command, Map.of());
  }

  /** The command's return value; an error reply throws and leaves the client open. */
  public synchronized Object execute(String command, Map<String, ?> arguments)
      throws InterruptedException {
    long id = ++lastId;
    byte[] request = Json.bytes(Map.of("execute", command, "arguments", arguments, "id", id));
    ByteBuffer line = ByteBuffer.allocate(request.length + 1).put(request).put((byte) '\n').flip();
    try {
      while (line.hasRemaining()) {
        var _ = channel.write(line);
      }
    } catch (IOException e) {
      // The reading thread finds the reason.
    }
    Map<?, ?> reply =
        closed.get() == null ? replies.poll(answerLimit.toNanos(), TimeUnit.NANOSECONDS) : Map.of();
    if (reply == null) {
      close("QEMU did not answer '%s' within %d s".formatted(command, answerLimit.toSeconds()));
    } else if (Objects.equals(reply.get("id"), id)
        && reply.get("error") instanceof Map<?, ?> error) {
      throw failure.apply("QEMU refused '%s': %s".formatted(command, error.get("desc")));
    } else if (Objects.equals(reply.get("id"), id) && reply.get("return") != null) {
      return reply.get("return");
    }
    close(garbage("a wrong reply to '%s'".formatted(command)));
    throw failure.apply(whyClosed().orElseThrow());
  }

  /** Closes the connection; the first reason stays. */
  public void close(String reason) {
    if (closed.compareAndSet(null, reason)) {
      var _ = replies.offer(Map.of());
      try {
        channel.close();
      } catch (IOException e) {
        // Nothing more is sent either way.
      }
    }
  }

  /** Why the connection is closed; empty while it is open. */
  public Optional<String> whyClosed() {
    return Optional.ofNullable(closed.get());
  }
}
