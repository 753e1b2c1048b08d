package io.mycelium.actors.agent.fetch;

import io.mycelium.actors.instance.AgentReport;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.LoadStage;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Turns the progress of a bundle's fetch into reports.
 *
 * @param generation the generation of the slot that needs the bundle
 * @param reports receives the reports, on any thread
 */
public record FetchReports(long generation, Consumer<AgentReport> reports)
    implements Bundles.Progress {
  @Override
  public void downloading(Download download) {
    reports.accept(new AgentReport.Downloading(generation, download));
  }

  @Override
  public void verifying() {
    reports.accept(new AgentReport.Verifying(generation));
  }

  /** The bundle is on disk now. */
  public void cached(BundleEvidence evidence) {
    reports.accept(new AgentReport.Cached(generation, evidence));
  }

  /** The report for a failed fetch. */
  public static AgentReport failure(long generation, Throwable failure) {
    if (failure instanceof BundleException bundle) {
      return bundle.kind() == BundleException.Kind.FORGED
          ? new AgentReport.Quarantined(generation, text(bundle))
          : new AgentReport.LoadFailed(
              generation,
              bundle.kind() == BundleException.Kind.UNENTITLED
                  ? LoadStage.UNENTITLED
                  : LoadStage.FETCH,
              text(bundle),
              bundle.kind() == BundleException.Kind.UNAVAILABLE);
    }
    return new AgentReport.LoadFailed(generation, LoadStage.FETCH, text(failure), true);
  }

  /** Ends a fetch before its first byte where this node can't read the bundle. */
  public static void refuse(Optional<String> why) {
    if (why.isPresent()) {
      throw new BundleException(BundleException.Kind.UNENTITLED, why.get());
    }
  }

  /** The message of a failure, or its kind when it has none. */
  public static String text(Throwable failure) {
    return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
  }
}
