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

/** The frames from a node to the process of a slot. */
public sealed interface ToChild {
  /** Loads the component; the first frame, and the only one of its kind. */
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

  /** Asks, under this number, how long to defer the replacement by a newer version. */
  record Defer(long question, Version next) implements ToChild {}

  /** Stops the component cleanly. */
  record Stop() implements ToChild {}

  /** A one-way call of a method of {@link FacilityPorts.Child}. */
  record Invoke(String method, byte[] arguments) implements ToChild {}

  /** The answer to a call. */
  record Answer(long call, Reply reply) implements ToChild {}

  /** A part of a value that is too long for one frame; the frame with its end follows. */
  record Page(byte[] bytes) implements ToChild {}

  /** A call of the service that the child offers under this number. */
  record ServiceCalled(long call, long offer, ServiceCall what) implements ToChild {}

  /** The caller no longer waits for the answer to this call. */
  record ServiceCancelled(long call) implements ToChild {}

  /** The answer to a call that the child has made. */
  record ServiceAnswered(long call, ServiceAnswer what) implements ToChild {}

  /** The reply to a call. */
  sealed interface Reply {
    /** The result of a port's method. */
    record Value(byte[] bytes) implements Reply {}

    /** The call has failed. */
    record Failed(Kind kind, String text) implements Reply {}
  }

  /** The kind of a call's failure. */
  enum Kind {
    /** An argument is invalid: {@link IllegalArgumentException}. */
    ARGUMENT,
    /** No answer came in time: {@link java.io.UncheckedIOException}. */
    UNANSWERED,
    /** Any other {@link java.io.UncheckedIOException}. */
    IO,
    /** Anything else: {@link IllegalStateException}. */
    STATE
  }
}
