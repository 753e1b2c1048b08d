package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ABORTED;
import static io.mycelium.storage.csi.Calls.refusal;

import io.mycelium.api.Registration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Admits one operation at a time for each volume or snapshot. */
final class Pending {
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /** Begins an operation, unless one is under way. */
  Optional<Registration> tryBegin(String name) {
    return names.add(name) ? Optional.of(() -> names.remove(name)) : Optional.empty();
  }

  /** Begins an operation, or refuses with ABORTED. */
  Registration begin(String name) {
    return tryBegin(name)
        .orElseThrow(
            () -> refusal(ABORTED, "an operation on %s is under way; try again".formatted(name)));
  }
}
