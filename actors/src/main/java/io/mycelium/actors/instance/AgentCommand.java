package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A command from a {@link ComponentActor} to the node agent. It may be repeated at any time; the
 * agent then continues the work, or repeats its report, for the newest {@code replyTo}.
 */
public sealed interface AgentCommand {
  /** The component that the command concerns. */
  ComponentId component();

  /**
   * The writer number of the sending entity. The node agent refuses a command with a lower number
   * than it has already seen for the component.
   */
  long writer();

  /** The recipient of the reports. */
  ActorRef<AgentReport> replyTo();

  /**
   * Fetches missing content, verifies the bundle and loads it under the generation; cancels its
   * scheduled removal. Ends with {@code Loaded}, {@code LoadFailed} or {@code Quarantined}.
   *
   * @param isolation the minimum isolation tier
   */
  record Ensure(
      ComponentId component,
      Version version,
      Digest root,
      long generation,
      Isolation isolation,
      long writer,
      ActorRef<AgentReport> replyTo)
      implements AgentCommand {}

  /**
   * Fetches a bundle without loading it, and cancels its scheduled removal. Ends with {@code
   * Fetched} or {@code FetchFailed}.
   */
  record Fetch(
      ComponentId component,
      Version version,
      Digest root,
      long writer,
      ActorRef<AgentReport> replyTo)
      implements AgentCommand {}

  /**
   * Stops and unloads a generation within the deadline. Ends with {@code Unloaded} or {@code
   * Leaked}; an unknown generation counts as unloaded.
   */
  record Unload(
      ComponentId component,
      long generation,
      Duration deadline,
      long writer,
      ActorRef<AgentReport> replyTo)
      implements AgentCommand {}

  /**
   * Updates the number of leases on a generation; a leased slot is not evicted. The only report is
   * the repeated one of a slot that has died.
   */
  record Hold(
      ComponentId component,
      long generation,
      int leases,
      long writer,
      ActorRef<AgentReport> replyTo)
      implements AgentCommand {}

  /**
   * Schedules the removal of a bundle that no slot uses, by its retention policy. Ends with {@code
   * Removed}, unless {@code Ensure} comes first; a missing bundle counts as removed.
   */
  record Remove(
      ComponentId component,
      Version version,
      Digest root,
      long writer,
      ActorRef<AgentReport> replyTo)
      implements AgentCommand {}

  /**
   * Asks the component in a slot whether a newer version may replace it. Ends with {@code
   * DeferAnswered}; an unknown slot does not defer.
   */
  record AskDefer(
      ComponentId component,
      long generation,
      Version next,
      long writer,
      ActorRef<AgentReport> replyTo)
      implements AgentCommand {}

  /** Asks for {@code InventoryIs}. */
  record Inventory(ComponentId component, long writer, ActorRef<AgentReport> replyTo)
      implements AgentCommand {}
}
