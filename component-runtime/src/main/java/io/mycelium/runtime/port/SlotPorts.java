package io.mycelium.runtime.port;

import io.mycelium.api.Audit;
import io.mycelium.api.Endpoints;
import io.mycelium.api.Kubernetes;
import io.mycelium.api.NotAvailableException;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Registration;
import io.mycelium.api.Steps;
import io.mycelium.api.Tasks;
import io.mycelium.api.Updates;
import java.util.Map;

/** The ports that the node provides to one slot, by facility. */
public record SlotPorts(Map<Facility, Object> provided) implements AutoCloseable {
  /** No ports. */
  public static final SlotPorts NONE = new SlotPorts(Map.of());

  public SlotPorts {
    provided = Map.copyOf(provided);
  }

  /** The interface of a facility's port. */
  public static Class<?> typeOf(Facility facility) {
    return switch (facility) {
      case MESSAGING, HTTP -> StreamPort.class;
      case SECRETS -> SecretPort.class;
      case IDENTITY -> IdentityPort.class;
      case AUDIT -> Audit.class;
      case ENDPOINTS -> Endpoints.class;
      case TASKS -> Tasks.class;
      case STEPS -> Steps.class;
      case UPDATES -> Updates.class;
      case KUBERNETES -> Kubernetes.class;
      case KEY_VALUE, CONFIGURATION, METRICS, SERVICES, MEMBERS, PROCESSES ->
          throw new IllegalArgumentException("facility %s has no port".formatted(facility));
    };
  }

  /** The port of a facility; throws {@link NotAvailableException} if there is none. */
  public Object port(Facility facility) {
    Object port = provided.get(facility);
    if (port == null) {
      throw new NotAvailableException(
          facility,
          switch (facility) {
            case TASKS -> "the component's manifest lacks the permission 'submit-tasks'";
            case UPDATES -> "it needs a fleet, and the permission 'manage-updates' in the manifest";
            case STEPS -> "it needs a fleet, and the permission 'run-steps' in the manifest";
            case KUBERNETES -> "the component's manifest lacks the permission 'kubernetes'";
            default -> "this node does not provide it to the component";
          });
    }
    return port;
  }

  /** Ends the streams and listeners that the slot has left open. */
  @Override
  public void close() {
    for (Object port : provided.values()) {
      if (port instanceof Registration open) {
        open.close();
      }
    }
  }
}
