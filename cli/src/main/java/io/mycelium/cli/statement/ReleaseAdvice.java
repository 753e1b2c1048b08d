package io.mycelium.cli.statement;

import io.mycelium.actors.registry.HeadWitnesses;
import io.mycelium.actors.registry.LogFault;
import java.util.Arrays;
import java.util.Optional;

/** The remedies for releases that nodes do not use yet. */
public final class ReleaseAdvice {
  private ReleaseAdvice() {}

  /** The advice for the reason that a node names in a text; nothing if it names none. */
  public static Optional<String> in(String text) {
    if (Arrays.stream(LogFault.values()).anyMatch(fault -> text.contains(fault.name()))) {
      return Optional.of(
          "restore the journal that has the missing statements; if their loss is intended,"
              + " run 'mycelium down' and 'mycelium journal accept-restore', or for an embedded journal delete nodes/NAME/releases.seen of each of its stopped nodes");
    }
    return Arrays.stream(HeadWitnesses.Reason.values())
        .filter(reason -> text.contains(reason.name()))
        .findFirst()
        .map(ReleaseAdvice::of);
  }

  private static String of(HeadWitnesses.Reason reason) {
    return switch (reason) {
      case NO_WITNESSES ->
          "start the missing nodes; if the fleet has external witnesses, have them run"
              + " 'release witness', and list the locations of their signed files in"
              + " mycelium.witnesses";
      case STALE_WITNESSES ->
          "start the missing nodes and compare the clocks; have external witnesses sign" + " again";
      case CLOCK_BEHIND -> "set the clock of this machine";
      case ANOTHER_LOG ->
          "two different release logs are being served: compare the heads shown by 'release"
              + " witness' and by /v1/witnesses of each node, and publish nothing until you know"
              + " why";
      case NOT_WITNESSED_YET ->
          "wait a few seconds; if this persists, have the external witnesses sign again";
    };
  }
}
