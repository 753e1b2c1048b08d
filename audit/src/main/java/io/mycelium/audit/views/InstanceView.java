package io.mycelium.audit.views;

import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.InstanceFacts;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferral;
import io.mycelium.runtime.lifecycle.FailureHistory;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Instant;
import java.util.Locale;
import java.util.TreeMap;

/** Shows instances: a summary by the newest slot, and then the details. */
public final class InstanceView {
  private InstanceView() {}

  public static Resource of(ComponentDescription instance) {
    return of(instance, true, instance.state().leases().size());
  }

  /** An instance; only a {@code live} one has the facts that are not stored. */
  static Resource of(ComponentDescription instance, boolean live, int leases) {
    ComponentState state = instance.state();
    String id = new InstanceId(instance.node(), instance.component()).toString();

    Slot newest = state.slots().isEmpty() ? null : state.slots().getLast();
    Bundle bundle =
        newest == null
            ? state.bundles().isEmpty() ? null : state.bundles().getLast()
            : state.bundle(newest.version()).orElse(null);
    return Resource.of(
        id,
        new InstanceFacts.Summary(
            id,
            bundle == null ? "" : bundle.version().toString(),
            bundle == null ? "absent" : lower(bundle.phase()),
            newest == null ? "" : lower(newest.phase()),
            state.generation(),
            leases,
            state.slots().stream().filter(slot -> slot.phase() == Slot.Phase.LEAKED).count(),
            instance.node().value(),
            instance.component().value(),
            live ? instance.atHome() : null,
            state.incarnation(),
            state.lost(),
            live ? instance.waiting() : null,
            state.bundles().stream().map(each -> bundle(instance, each)).toList(),
            state.conducts().isEmpty()
                ? null
                : state.conducts().stream().map(InstanceView::conduct).toList(),
            live ? new TreeMap<>(instance.settings()) : null,
            state.slots().stream().map(slot -> slot(state, slot)).toList()));
  }

  private static InstanceFacts.InstanceBundle bundle(ComponentDescription instance, Bundle bundle) {
    boolean failed = bundle.failures() > 0;
    return new InstanceFacts.InstanceBundle(
        bundle.version().toString(),
        lower(bundle.phase()),
        bundle.root().hex(),
        bundle.detail(),
        failed ? (long) bundle.failures() : null,
        failed ? Instant.ofEpochMilli(bundle.retryAtEpochMs()) : null,
        bundle.yanked() ? true : null,
        instance.downloads().stream()
            .filter(download -> download.version().equals(bundle.version()))
            .findFirst()
            .map(DownloadView::of)
            .orElse(null));
  }

  private static InstanceFacts.Conduct conduct(FailureHistory conduct) {
    return new InstanceFacts.Conduct(
        conduct.version().toString(),
        conduct.strikes(),
        conduct.deaths(),
        conduct.isolation().text(),
        conduct.evidence().isEmpty() ? null : conduct.evidence());
  }

  private static InstanceFacts.Slot slot(ComponentState state, Slot slot) {
    return new InstanceFacts.Slot(
        slot.generation(),
        slot.version().toString(),
        lower(slot.phase()),
        slot.detail(),
        slot.memoryBytes(),
        slot.isolation().text(),
        slot.isolationReason().isEmpty() ? null : slot.isolationReason(),
        state.deferral(slot.generation()).map(InstanceView::deferred).orElse(null),
        slot.logIndex(),
        state.leasesOf(slot.generation()).stream()
            .map(lease -> lease.task() + "/" + lease.attempt())
            .toList());
  }

  private static InstanceFacts.Deferral deferred(Deferral deferral) {
    return new InstanceFacts.Deferral(
        deferral.to().toString(),
        Instant.ofEpochMilli(deferral.untilEpochMs()),
        Instant.ofEpochMilli(deferral.sinceEpochMs()),
        deferral.answers(),
        Instant.ofEpochMilli(deferral.endEpochMs()));
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
