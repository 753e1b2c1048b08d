package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Isolation;

/**
 * How a release has behaved in one instance.
 *
 * @param version the release
 * @param strikes how often it leaked, stalled or terminated the JVM while it ran in the node's JVM
 * @param deaths how often its process has died since one of its slots last ended cleanly, or ran
 *     for longer than the longest retry delay
 * @param isolation the minimum isolation that the instance asks for
 * @param evidence why the instance asks for more than a layer; empty when it does not
 */
public record FailureHistory(
    Version version, int strikes, int deaths, Isolation isolation, String evidence) {
  /** The number of strikes after which a release gets a process of its own. */
  public static final int MAX_STRIKES = 2;

  static FailureHistory unknown(Version version) {
    return new FailureHistory(version, 0, 0, Isolation.LAYER, "");
  }

  FailureHistory struck() {
    return new FailureHistory(version, strikes + 1, deaths, isolation, evidence);
  }

  FailureHistory died() {
    return new FailureHistory(version, strikes, deaths + 1, isolation, evidence);
  }

  FailureHistory proven() {
    return new FailureHistory(version, strikes, 0, isolation, evidence);
  }

  FailureHistory raised(Isolation to, String because) {
    return new FailureHistory(version, strikes, deaths, to, because);
  }
}
