package io.mycelium.cli.fleet;

import io.mycelium.fleet.operator.RefusedException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set the address at which other machines reach this one. */
final class MachineOptions {
  @Option(
      names = "--advertise",
      paramLabel = "HOST",
      description =
          "The DNS name or IP address by which other machines reach this one (default: as before; otherwise, for 'join', the local address of the route to the fleet).")
  @Nullable String advertise;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description =
          "The IP address to listen on, 0.0.0.0 or :: for all (default: as before, or the advertised address).")
  @Nullable String bind;

  boolean isGiven() {
    return advertise != null || bind != null;
  }

  /** Refuses both options. */
  void refuseForWorker() {
    if (isGiven()) {
      throw new RefusedException(
          "a worker listens on no address; leave --advertise and --bind out. For its promotion, give them later to 'mycelium up'");
    }
  }
}
