package io.mycelium.node.release;

import io.mycelium.actors.registry.HeadWitnesses;
import io.mycelium.actors.registry.LogFault;
import java.util.Arrays;
import java.util.Optional;

/** What to do where releases wait. */
public final class ReleaseAdvice {
  private ReleaseAdvice() {}

  /** The advice for the reason that a node names in a text; nothing if it names none. */
  public static Optional<String> in(String text) {
    if (Arrays.stream(LogFault.values()).anyMatch(fault -> text.contains(fault.name()))) {
      return Optional.of(
          "bring back the journal that has the missing statements; if their loss is known and"
              + " meant, delete nodes/NAME/releases.seen of each node");
    }
    return Arrays.stream(HeadWitnesses.Reason.values())
        .filter(reason -> text.contains(reason.name()))
        .findFirst()
        .map(ReleaseAdvice::of);
  }

  private static String of(HeadWitnesses.Reason reason) {
    return switch (reason) {
      case NO_WITNESSES ->
          "start the nodes that are missing; where witnesses outside of the fleet are, have them"
              + " run 'release witness', and name the place of what they sign in"
              + " mycelium.witnesses";
      case STALE_WITNESSES ->
          "start the nodes that are missing, and compare the clocks; have witnesses outside of the"
              + " fleet sign again. A node whose clock was ahead once remembers that time: if its"
              + " clock is right now, delete its nodes/NAME/releases.seen while it is down";
      case CLOCK_BEHIND -> "set the clock of this machine";
      case ANOTHER_LOG ->
          "somebody hands out two logs: compare the heads that 'release witness' and /v1/witnesses"
              + " of each node show, and publish nothing before you know why";
      case NOT_WITNESSED_YET ->
          "wait a few seconds; if it stays so, have witnesses outside of the fleet sign again";
    };
  }
}
