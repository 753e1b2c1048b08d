package io.mycelium.kit.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Tasks;
import io.mycelium.api.Tasks.Spec;
import io.mycelium.api.Tasks.State;
import io.mycelium.api.Tasks.Status;
import io.mycelium.runtime.port.PortNames;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The tasks that the component has submitted. They never run: the test sets their states. */
public final class HarnessTasks {
  private final ComponentId component;
  private final Map<String, Spec> specs = new LinkedHashMap<>();
  private final Map<String, Status> statuses = new HashMap<>();
  private final Set<TaskId> withdrawn = ConcurrentHashMap.newKeySet();
  private final Map<TaskId, List<NodeId>> preferred = new ConcurrentHashMap<>();

  HarnessTasks(ComponentId component) {
    this.component = component;
  }

  /** The submitted tasks, in order. */
  public synchronized List<Spec> submitted() {
    return List.copyOf(specs.values());
  }

  /** The current status of a task. */
  public synchronized Status status(String name) {
    Status status = statuses.get(name);
    if (status == null) {
      throw new IllegalArgumentException("the component has no task '%s'".formatted(name));
    }
    return status;
  }

  /** Marks a task as running on a node. */
  public synchronized void start(String name, NodeId node) {
    set(name, new Status(status(name).id(), State.RUNNING, Optional.of(node), "", new byte[0]));
  }

  /** Ends a task with a result. */
  public void succeed(String name, String result) {
    end(name, State.SUCCEEDED, "", result.getBytes(UTF_8));
  }

  /** Fault: a task fails. */
  public void fail(String name, String reason) {
    end(name, State.FAILED, reason, new byte[0]);
  }

  /** Makes {@link Tasks#isWanted} return false for a task, as if it were cancelled or over. */
  public void withdraw(TaskId task) {
    withdrawn.add(task);
  }

  /** The nodes that the component has last preferred for a task, or has tried to move it to. */
  public List<NodeId> preferred(TaskId task) {
    return preferred.getOrDefault(task, List.of());
  }

  private synchronized void end(String name, State state, String detail, byte[] result) {
    Status before = status(name);
    set(name, new Status(before.id(), state, before.node(), detail, result));
  }

  private synchronized void set(String name, Status status) {
    if (!status(name).ended()) {
      statuses.put(name, status);
      notifyAll();
    }
  }

  private synchronized TaskId add(Spec spec) {
    TaskId id = PortNames.taskId(component, spec.name());
    Spec known = specs.computeIfAbsent(spec.name(), _ -> spec);
    if (!content(known).equals(content(spec))) {
      throw new IllegalArgumentException("task %s exists with other content".formatted(id));
    }
    statuses.putIfAbsent(
        spec.name(), new Status(id, State.WAITING, Optional.empty(), "", new byte[0]));
    return id;
  }

  private static List<Object> content(Spec spec) {
    return List.of(
        spec.component(),
        spec.versions(),
        spec.operation(),
        ByteBuffer.wrap(spec.input()),
        spec.options());
  }

  private synchronized Status awaitEnd(String name, Duration atMost) {
    long left = Collections.min(List.of(atMost, Tasks.MAX_WAIT)).toNanos();
    long end = System.nanoTime() + left;
    try {
      while (!status(name).ended() && left > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
        left = end - System.nanoTime();
      }
      return status(name);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("'await' was interrupted", e);
    }
  }

  Tasks port() {
    return new Tasks() {
      @Override
      public TaskId submit(Spec spec) {
        return add(spec);
      }

      @Override
      public Status await(String name, Duration atMost) {
        return awaitEnd(name, atMost);
      }

      @Override
      public void cancel(String name) {
        end(name, State.CANCELLED, "", new byte[0]);
      }

      @Override
      public boolean isWanted(TaskId task) {
        return !withdrawn.contains(task);
      }

      @Override
      public void prefer(TaskId task, long attempt, List<NodeId> nodes) {
        preferred.put(task, List.copyOf(nodes));
      }

      @Override
      public boolean move(TaskId task, long attempt, NodeId node) {
        prefer(task, attempt, List.of(node));
        return false;
      }
    };
  }
}
