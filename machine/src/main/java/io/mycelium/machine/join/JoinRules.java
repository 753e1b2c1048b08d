package io.mycelium.machine.join;

import io.mycelium.api.Version;
import io.mycelium.cluster.MinorVersions;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.operator.ProgramVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * The requirements for a joining machine, whatever its token. Refusals are {@link ApiException}s.
 */
public final class JoinRules {
  /** Beyond this, nodes would not accept the time stamps of each other's messages. */
  static final Duration MAX_SKEW = Duration.ofMinutes(1);

  private JoinRules() {}

  /** Only neighbouring minor versions run side by side. */
  public static void requireVersion(String machine, String fleet) {
    if (!MinorVersions.areNeighbours(machine, fleet)) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the machine runs version '%.50s' and the fleet %s; they may be one minor version apart, so install %s on the machine"
              .formatted(machine, fleet, fleet));
    }
  }

  /** Refuses a version that can't run beside this program, or can't read the fleet's data. */
  public static void requireSupported(String machine, Version oldest) {
    requireVersion(machine, ProgramVersion.CURRENT.toString());
    // Formats change only with the minor version, and the rest may be any text.
    Version minor = Version.parse(machine.replaceFirst("^0*(\\d+)\\.0*(\\d+)\\..*", "$1.$2.0"));
    if (minor.compareTo(oldest) < 0) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the machine runs version %s, which can't read the data of the features of %s that the fleet has used; install %s on the machine"
              .formatted(machine, oldest, ProgramVersion.CURRENT));
    }
  }

  /** Refuses a machine whose clock is too far from the fleet's. */
  public static void requireClock(long machineMs, Instant fleet) {
    Instant machine = Instant.ofEpochMilli(machineMs);
    if (Duration.between(machine, fleet).abs().compareTo(MAX_SKEW) > 0) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the machine's clock shows %s and the fleet's %s; they may differ by %d s, so synchronize both, for example with NTP"
              .formatted(
                  machine.truncatedTo(ChronoUnit.SECONDS),
                  fleet.truncatedTo(ChronoUnit.SECONDS),
                  MAX_SKEW.toSeconds()));
    }
  }

  /** The advertised name must mean the same machine to the fleet. */
  public static void requireAmong(String host, InetAddress machine, List<InetAddress> resolved) {
    if (!resolved.contains(machine)) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the name %s is %s on the machine, but %s for the fleet; correct the DNS, or give --advertise an IP address"
              .formatted(
                  host,
                  machine.getHostAddress(),
                  resolved.isEmpty() ? "unknown" : resolved.getFirst().getHostAddress()));
    }
  }

  /** A loopback address means a different machine on every other host. */
  public static void requireSameScope(InetAddress machine, InetAddress fleet) {
    if (machine.isLoopbackAddress() != fleet.isLoopbackAddress()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the machine advertises %s and the fleet's node %s; other machines can't reach a loopback address, so give that one another with --advertise"
              .formatted(machine.getHostAddress(), fleet.getHostAddress()));
    }
  }
}
