package io.mycelium.testbed;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * A JUnit extension, for a static field, that runs one fleet for a test class. The fleet starts
 * before the first test, is healed after each, and is checked and stopped after the last. A failure
 * carries the tails of the logs, and the fleet's directory is kept.
 */
public final class FleetExtension
    implements BeforeAllCallback,
        AfterEachCallback,
        AfterAllCallback,
        TestExecutionExceptionHandler {
  private final FleetPlan plan;
  private @Nullable Fleet running;
  private boolean failed;

  private FleetExtension(FleetPlan plan) {
    this.plan = plan;
  }

  /** An extension that starts a fleet with this plan. */
  public static FleetExtension of(FleetPlan plan) {
    return new FleetExtension(plan);
  }

  /** The fleet. */
  public Fleet fleet() {
    Fleet fleet = running;
    if (fleet == null) {
      throw new FleetException("the fleet does not run: is its extension in a static field?");
    }
    return fleet;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    running = plan.start();
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    failed = true;
    failure.addSuppressed(new FleetException(fleet().logs()));
    throw failure;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    explained(fleet()::heal);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Fleet fleet = running;
    if (fleet == null) {
      return;
    }
    try {
      explained(() -> judge(fleet));
    } finally {
      explained(fleet::close);
    }
    if (!failed) {
      fleet.delete();
    }
  }

  private void explained(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      failed = true;
      e.addSuppressed(new FleetException(fleet().logs()));
      throw e;
    }
  }

  /** Checks the whole event log for broken hash chains and violations of {@link History}. */
  private static void judge(Fleet fleet) {
    List<String> wrong = new ArrayList<>();
    try (EventLog log = fleet.openLog()) {
      wrong.addAll(log.brokenChains());
      wrong.addAll(History.violations(log.events("")));
    }
    if (!wrong.isEmpty()) {
      throw new FleetException("the event log violates an invariant:\n" + String.join("\n", wrong));
    }
  }
}
