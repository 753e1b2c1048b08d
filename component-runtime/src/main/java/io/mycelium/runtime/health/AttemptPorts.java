package io.mycelium.runtime.health;

import io.mycelium.api.TaskId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/** Chooses the ports of attempts. */
public final class AttemptPorts {
  static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private static final int MAX_TRIES = 100;

  /** The system would offer a port again until its attempt listens. */
  private static final Map<Integer, TaskId> GIVEN = new ConcurrentHashMap<>();

  private AttemptPorts() {}

  /** A port that is free now, and is not chosen again before its {@link #release}. */
  public static int take(TaskId task) {
    for (int i = 0; i < MAX_TRIES; i++) {
      try (ServerSocket socket = new ServerSocket(0, 1, LOOPBACK)) {
        if (GIVEN.putIfAbsent(socket.getLocalPort(), task) == null) {
          return socket.getLocalPort();
        }
      } catch (IOException e) {
        throw new RejectedExecutionException("the node can't open a port: " + e.getMessage(), e);
      }
    }
    throw new RejectedExecutionException("the node has no free port");
  }

  /** Takes this port, or any for 0. */
  static int take(TaskId task, int port) {
    if (port == 0) {
      return take(task);
    }
    TaskId owner = GIVEN.putIfAbsent(port, task);
    if (owner != null) {
      throw new RejectedExecutionException(
          "task %s has port %d on this node; remove PORT from 'env' to run both"
              .formatted(owner, port));
    }
    return port;
  }

  /** Takes the port of a program that an earlier JVM has started; false if another has it. */
  public static boolean reserve(TaskId task, int port) {
    return GIVEN.putIfAbsent(port, task) == null;
  }

  /** The port of a task's attempt that runs in this process; empty if there is none. */
  public static OptionalInt of(TaskId task) {
    return GIVEN.entrySet().stream()
        .filter(each -> each.getValue().equals(task))
        .mapToInt(Map.Entry::getKey)
        .findFirst();
  }

  /** Gives back the port of an attempt that has ended. */
  public static void release(int port) {
    GIVEN.remove(port);
  }
}
