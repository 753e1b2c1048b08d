package io.mycelium.node.problem;

import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.settings.ProblemTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds volumes whose checksums have shown damage, or have no room. */
public final class DamageProblems {

  private DamageProblems() {}

  /**
   * The findings of checksums in a volume's record. Each text may be empty.
   *
   * @param lost which blocks no copy can supply
   * @param repaired the last repair
   * @param unchecked which copy has no room for checksums
   * @param doubt the last rebuild that may have spread damage
   */
  public record Damage(
      String lost,
      String repaired,
      Instant repairedAt,
      String unchecked,
      String doubt,
      Instant doubtAt) {}

  /** The problems of a volume; repairs and rebuilds up to {@code accepted} are none. */
  public static List<Finding> of(String volume, Damage damage, Instant accepted) {
    String subject = "volume/" + volume;
    List<Finding> found = new ArrayList<>();
    if (!damage.lost().isEmpty()) {
      found.add(
          Finding.of(
              ProblemCode.VOLUME_DAMAGED,
              subject,
              damage.lost(),
              "start the nodes of its other copies; if that does not help, write those blocks again, or run 'mycelium volume recover %s' with --from-snapshot NAME, or with --from NODE --accept-damage"
                  .formatted(volume)));
    } else if (damage.doubtAt().isAfter(accepted)) {
      found.add(
          Finding.of(
                  ProblemCode.VOLUME_DAMAGED,
                  subject,
                  damage.doubt(),
                  "check the volume's content, as with fsck; only if it is damaged, stop its user and run that command; then "
                      + ProblemTimes.accepting(damage.doubtAt()))
              .since(damage.doubtAt()));
    } else if (damage.repairedAt().isAfter(accepted)) {
      found.add(
          Finding.of(
                  ProblemCode.VOLUME_DAMAGED,
                  subject,
                  damage.repaired(),
                  "that repair has lost nothing, but check that node's disk; 'mycelium volume move' takes the copy away; then "
                      + ProblemTimes.accepting(damage.repairedAt()))
              .since(damage.repairedAt()));
    }
    if (!damage.unchecked().isEmpty()) {
      found.add(
          Finding.of(
              ProblemCode.CAP_NEAR,
              subject,
              damage.unchecked(),
              "delete volumes or snapshots on that node, free its disk, or raise the quota in mycelium.storage.components; then run 'mycelium restart' on its machine"));
    }
    return found;
  }

  /** The problem of a snapshot, which has no other copy. */
  public static Optional<Finding> ofSnapshot(String snapshot, Damage damage) {
    return Optional.of(damage.lost())
        .filter(lost -> !lost.isEmpty())
        .map(
            lost ->
                Finding.of(
                    ProblemCode.VOLUME_DAMAGED,
                    "snapshot/" + snapshot,
                    lost,
                    "make or import another one, and run 'mycelium volume delete --snapshot %s'"
                        .formatted(snapshot)));
  }
}
