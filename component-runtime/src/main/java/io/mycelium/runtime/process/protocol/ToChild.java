package io.mycelium.runtime.process.protocol;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.ServiceAnswer;
import io.mycelium.runtime.services.ServiceCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a node says to the process of a slot. */
public sealed interface ToChild {
  /** Load this; the first and only of its kind. */
  record Load(
      ComponentId component,
      Version version,
      long generation,
      NodeId node,
      String mainClass,
      List<Path> jars,
      SlotStorage storage,
      RuntimeLimits limits,
      Set<Facility> lent,
      List<Contract> provides,
      List<Contract> requires)
      implements ToChild {
    /** Copies the lists. */
    public Load {
      jars = List.copyOf(jars);
      lent = Set.copyOf(lent);
      provides = List.copyOf(provides);
      requires = List.copyOf(requires);
    }
  }

  /** Run an attempt under this number. */
  record Run(
      long run,
      TaskId task,
      long attempt,
      String operation,
      byte[] input,
      @Nullable Path folder,
      int port)
      implements ToChild {}

  /** Tell an attempt to stop. */
  record Cancel(long run) implements ToChild {}

  /** Say, under this number, for how long a newer version is to wait. */
  record Defer(long question, Version next) implements ToChild {}

  /** Stop the component in good order. */
  record Stop() implements ToChild {}

  /** A one-way call of a method of {@link FacilityPorts.Child}. */
  record Invoke(String method, byte[] arguments) implements ToChild {}

  /** The answer to a call. */
  record Answer(long call, Reply reply) implements ToChild {}

  /** A part of a value that is too long for one frame; the frame with its end follows. */
  record Page(byte[] bytes) implements ToChild {}

  /** A call of what the child offers under this number. */
  record ServiceCalled(long call, long offer, ServiceCall what) implements ToChild {}

  /** Nobody waits for the answer of this call any more. */
  record ServiceCancelled(long call) implements ToChild {}

  /** The answer to a call that the child has made. */
  record ServiceAnswered(long call, ServiceAnswer what) implements ToChild {}

  /** What a call can be answered with. */
  sealed interface Reply {
    /** The result of a port's method. */
    record Value(byte[] bytes) implements Reply {}

    /** It has failed. */
    record Failed(Kind kind, String text) implements Reply {}
  }

  /** What kind of failure a call ended with. */
  enum Kind {
    /** The caller asked for what can't be: {@link IllegalArgumentException}. */
    ARGUMENT,
    /** No answer came in time: {@link java.io.UncheckedIOException}. */
    UNANSWERED,
    /** Any other {@link java.io.UncheckedIOException}. */
    IO,
    /** Anything else: {@link IllegalStateException}. */
    STATE
  }
}
