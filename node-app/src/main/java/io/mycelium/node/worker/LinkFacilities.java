package io.mycelium.node.worker;

import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.attempt.EntityOffers;
import io.mycelium.node.attempt.LateLogs;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.offline.StandingOrders;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.services.PortCalls;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The facilities that a worker's gateway runs for it. Calls block. */
public record LinkFacilities(LinkCalls calls, StandingOrders standing)
    implements PolicyGate, LateLogs.Tasks {
  /** The ports of a new slot; the gateway checks the permissions again. */
  public Map<Facility, Object> ports(Manifest manifest) {
    List<String> permissions = manifest.declaration().extras().permissions();
    List<Facility> provided =
        new ArrayList<>(List.of(Facility.SECRETS, Facility.AUDIT, Facility.ENDPOINTS));
    if (permissions.contains(Extras.SUBMIT_TASKS)) {
      provided.add(Facility.TASKS);
    }
    if (permissions.contains(Extras.MANAGE_UPDATES)) {
      provided.add(Facility.UPDATES);
    }
    Map<Facility, Object> ports = new EnumMap<>(Facility.class);
    provided.forEach(facility -> ports.put(facility, port(manifest, facility)));
    return ports;
  }

  private Object port(Manifest manifest, Facility facility) {
    return PortCalls.proxy(
        SlotPorts.typeOf(facility),
        (method, arguments) ->
            call(
                manifest.component(),
                new Recipient.FacilityCall(manifest.version(), facility, method, arguments)));
  }

  private byte[] call(ComponentId component, Recipient.FacilityCall call) {
    boolean listsSecrets = call.facility() == Facility.SECRETS && call.method().equals("names");
    Optional<byte[]> known =
        listsSecrets && calls.isOffline() ? standing.secretNames(component) : Optional.empty();
    if (known.isPresent()) {
      return known.get();
    }
    // All other calls can be repeated, as the component API says.
    byte[] answer =
        (byte[])
            calls.call(
                Recipient.FACILITY, component.value(), call, !call.method().equals("append"));
    if (listsSecrets) {
      standing.useSecretNames(component, answer);
    }
    return answer;
  }

  @Override
  public long version() {
    // Offline, only standing orders load, and the policy has allowed those.
    return calls.isOffline() ? 0 : judge(List.of()).version();
  }

  @Override
  public Optional<String> denial(List<Map<String, String>> checks) {
    return checks.isEmpty() ? Optional.empty() : judge(checks).denial();
  }

  private Recipient.PolicyVerdict judge(List<Map<String, String>> checks) {
    try {
      return (Recipient.PolicyVerdict)
          calls.call(Recipient.POLICY, "", new Recipient.PolicyChecks(checks), true);
    } catch (UncheckedIOException | IllegalStateException e) {
      throw new UnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public LateLogs.Need need(LeaseHolder attempt) {
    return calls.isOffline() ? LateLogs.Need.UNKNOWN : log(attempt, null);
  }

  @Override
  public void keep(LeaseHolder attempt, TaskFile log) {
    var _ = log(attempt, log);
  }

  /** Offers an attempt to its task, and completes with whether that wants it. */
  CompletionStage<Boolean> offer(AttemptOffer offer) {
    return calls
        .ask(Recipient.OFFER, "", offer, EntityOffers.ANSWER_LIMIT)
        .thenApply(Boolean.class::cast);
  }

  private LateLogs.Need log(LeaseHolder attempt, @Nullable TaskFile log) {
    return (LateLogs.Need)
        calls.call(
            Recipient.LOG,
            attempt.task().value(),
            new Recipient.LateLog(attempt.attempt(), log),
            true);
  }
}
