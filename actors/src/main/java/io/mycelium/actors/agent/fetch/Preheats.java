package io.mycelium.actors.agent.fetch;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.Download;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;

/** Fetches bundles without loading them. Reports are sent from the fetching thread. */
public final class Preheats {
  private final Bundles bundles;
  private final KeyedSerialExecutor inTurn;
  private final Map<Wanted, ActorRef<AgentReport>> underWay = new ConcurrentHashMap<>();

  public Preheats(Bundles bundles, KeyedSerialExecutor inTurn) {
    this.bundles = bundles;
    this.inTurn = inTurn;
  }

  /** Starts the fetch; the repetition of one that is under way only redirects its reports. */
  public void order(AgentCommand.Fetch order) {
    Wanted wanted = new Wanted(order.component(), order.version(), order.root(), 0);
    if (underWay.put(wanted, order.replyTo()) != null) {
      return;
    }
    var _ =
        inTurn
            .run(order.root(), () -> fetch(order, wanted))
            .whenComplete(
                (fetched, failure) ->
                    Objects.requireNonNull(underWay.remove(wanted))
                        .tell(failure == null ? fetched : failed(order, failure)));
  }

  private AgentReport fetch(AgentCommand.Fetch order, Wanted wanted) {
    Optional<BundleEvidence> evidence =
        bundles.fetch(
            wanted,
            new Bundles.Progress() {
              @Override
              public void downloading(Download download) {
                underWay
                    .getOrDefault(wanted, order.replyTo())
                    .tell(new AgentReport.Fetching(download));
              }

              @Override
              public void verifying() {}
            });
    CachedVersion holding =
        bundles.holdings(order.component()).stream()
            .filter(is -> is.root().equals(order.root()))
            // Another release may have the same content.
            .map(is -> new CachedVersion(order.version(), is.root(), is.contentBytes()))
            .findFirst()
            .orElseThrow(
                () ->
                    new BundleException(
                        BundleException.Kind.UNAVAILABLE,
                        "%s was evicted from the disk at once to free space".formatted(wanted)));
    return new AgentReport.Fetched(holding, evidence.orElse(null));
  }

  private static AgentReport failed(AgentCommand.Fetch order, Throwable failure) {
    Throwable cause = KeyedSerialExecutor.cause(failure);
    boolean forged =
        cause instanceof BundleException known && known.kind() == BundleException.Kind.FORGED;
    return new AgentReport.FetchFailed(order.version(), FetchReports.text(cause), forged);
  }
}
