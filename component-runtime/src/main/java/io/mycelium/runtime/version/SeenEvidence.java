package io.mycelium.runtime.version;

import java.util.Collection;
import java.util.Comparator;

/**
 * An observation as the {@code ReleaseActor} stores it.
 *
 * @param evidence the observation
 * @param signed whether the observing node signed it; false for those from before nodes signed
 * @param atEpochMs when it was seen; 0 if it is not known
 */
public record SeenEvidence(Evidence evidence, boolean signed, long atEpochMs) {
  /** The matrix of these observations, which may concern several components. */
  public static CompatibilityMatrix matrix(Collection<SeenEvidence> all) {
    return CompatibilityMatrix.of(
        all.stream()
            .sorted(Comparator.comparingLong(SeenEvidence::atEpochMs))
            .map(SeenEvidence::evidence)
            .toList());
  }
}
