package io.mycelium.node.agent;

import io.mycelium.actors.agent.resource.Resources;
import io.mycelium.machine.identity.WriteProbe;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a node's resources, or none while it can't write its directory. A full disk does not
 * count, because tasks may be needed to free it.
 */
final class DirectoryWatch implements Resources {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryWatch.class);
  private static final Sample NOTHING = new Sample(1, 0, 0, 0);

  private final Supplier<Optional<WriteProbe.Problem>> probe;
  private final Resources machine;
  private volatile boolean failing;

  DirectoryWatch(Supplier<Optional<WriteProbe.Problem>> probe, Resources machine) {
    this.probe = probe;
    this.machine = machine;
  }

  @Override
  public Sample sample() {
    return look().filter(problem -> !problem.full()).isPresent() ? NOTHING : machine.sample();
  }

  /** Why the directory can't be written. It is probed anew only after a failure. */
  Optional<String> problem() {
    return failing ? look().map(WriteProbe.Problem::text) : Optional.empty();
  }

  private Optional<WriteProbe.Problem> look() {
    Optional<WriteProbe.Problem> problem = probe.get();
    if (problem.isPresent() != failing) {
      failing = problem.isPresent();
      LOG.warn(
          "{}",
          problem
              .map(WriteProbe.Problem::text)
              .orElse("the node's directory can be written again"));
    }
    return problem;
  }
}
