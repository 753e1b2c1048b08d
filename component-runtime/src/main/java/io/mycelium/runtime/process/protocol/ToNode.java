package io.mycelium.runtime.process.protocol;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.services.ServiceAnswer;
import io.mycelium.runtime.services.ServiceCall;

/** The frames from the process of a slot to its node. */
public sealed interface ToNode {
  /** The most calls of ports at a time; a read and a write may block on each stream. */
  int MAX_INVOCATIONS = 4096;

  /** The number of a call that gets no answer; such calls run in the order of their frames. */
  long ONE_WAY = 0;

  /** The first frame; the mark proves that the child is the one that the node started. */
  record Hello(int protocol, String mark) implements ToNode {}

  /** The component has started. */
  record Loaded() implements ToNode {}

  /** The component wants to be asked before it is replaced; sent before {@link Loaded}. */
  record MayDefer() implements ToNode {}

  /** How long the component defers its replacement; 0 for no delay. */
  record Deferred(long question, long millis) implements ToNode {}

  /** The component does not load, as in {@link LoadException}; the process waits to be ended. */
  record Refused(LoadException.Reason reason, String text, boolean passes) implements ToNode {}

  /** The progress of an attempt. */
  record Progress(long run, double fraction, String message) implements ToNode {}

  /** The structured status of an attempt, as JSON text. */
  record Status(long run, String json) implements ToNode {}

  /** A line for the log of a task. */
  record Line(long run, String text) implements ToNode {}

  /** How an attempt ended; the code counts only for a failure. */
  record Ended(long run, TaskOutcome outcome, FailureCode code) implements ToNode {
    /** An end without a special code. */
    public Ended(long run, TaskOutcome outcome) {
      this(run, outcome, FailureCode.OPERATION_FAILED);
    }
  }

  /** A line for the log of the node. */
  record Log(NodeFacilities.Level level, String text) implements ToNode {}

  /** A call of a port's method, answered under its number. */
  record Invoke(long call, Facility facility, String method, byte[] arguments) implements ToNode {}

  /** The component is stopped; nothing follows. */
  record Stopped() implements ToNode {}

  /** A part of a value that is too long for one frame; the frame with its end follows. */
  record Page(byte[] bytes) implements ToNode {}

  /** The component offers a service under this number. */
  record Offered(long offer, String contract) implements ToNode {}

  /** An offer takes no more calls. */
  record Withdrawn(long offer) implements ToNode {}

  /** The component calls a service. */
  record ServiceCalled(long call, String contract, ServiceCall what) implements ToNode {}

  /** The caller no longer waits for the answer to this call. */
  record ServiceCancelled(long call) implements ToNode {}

  /** The answer to a call that the node has made. */
  record ServiceAnswered(long call, ServiceAnswer what) implements ToNode {}
}
