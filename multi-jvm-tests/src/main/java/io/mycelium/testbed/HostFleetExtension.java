package io.mycelium.testbed;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * One {@link HostFleet} for the tests of a class, in a static field with
 * {@code @RegisterExtension}. It is healed after each test, and its event log is checked after the
 * last. A failure carries the tails of the logs, and the fleet's folder is kept.
 */
public final class HostFleetExtension
    implements BeforeAllCallback,
        AfterEachCallback,
        AfterAllCallback,
        TestExecutionExceptionHandler {
  private final Supplier<HostFleet> start;
  private @Nullable HostFleet running;
  private boolean failed;

  HostFleetExtension(Supplier<HostFleet> start) {
    this.start = start;
  }

  /** An extension that starts this plan, with one host for each node. */
  public static HostFleetExtension of(FleetPlan plan) {
    return new HostFleetExtension(() -> HostFleet.start(plan));
  }

  /** The same with PostgreSQL instead of Cassandra, which works without a checkout. */
  public static HostFleetExtension onPostgres(FleetPlan plan) {
    return new HostFleetExtension(() -> HostFleet.startOnPostgres(plan));
  }

  /** The fleet. */
  public HostFleet fleet() {
    HostFleet fleet = running;
    if (fleet == null) {
      throw new FleetException("the fleet does not run: is its extension in a static field?");
    }
    return fleet;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    running = start.get();
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLogs(failure);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try {
      fleet().heal();
    } catch (RuntimeException e) {
      throw withLogs(e);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (running == null) {
      return;
    }
    try (HostFleet fleet = fleet()) {
      judge(fleet);
    }
    if (!failed) {
      fleet().delete();
    }
  }

  private void judge(HostFleet fleet) {
    try {
      List<String> wrong = fleet.violations();
      if (!wrong.isEmpty()) {
        throw new FleetException(
            "the event log violates an invariant:\n" + String.join("\n", wrong));
      }
    } catch (RuntimeException e) {
      throw withLogs(e);
    }
  }

  private <T extends Throwable> T withLogs(T failure) {
    failed = true;
    failure.addSuppressed(new FleetException(fleet().logs()));
    return failure;
  }
}
