package io.mycelium.node.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.runtime.port.SecretPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The state that the nodes share about Kubernetes: secrets, and the record of the k3s cluster.
 * Values are cached, so that Kubernetes stays usable while the journal is down.
 */
public final class SharedState {
  /** The operator's secret for attaching. */
  static final String KUBECONFIG = "kubeconfig";

  static final String K3S_KUBECONFIG = "k3s-kubeconfig";
  static final String K3S_TOKEN = "k3s-token";

  private static final ComponentId OWNER = new ComponentId("kubernetes");
  private static final Principal WRITER = new Principal("core:kubernetes", Role.OPERATOR);

  private record Secret(long version, Optional<byte[]> value) {}

  private final Supplier<KeyValueStore> store;
  private final FleetSecrets secrets;
  private final String cluster;
  private final Map<String, Secret> kept = new HashMap<>();
  private K3sMembers known = K3sMembers.NONE;

  /** The state of the k3s cluster with this name. */
  public SharedState(Supplier<KeyValueStore> store, FleetSecrets secrets, String cluster) {
    this.store = store;
    this.secrets = secrets;
    this.cluster = cluster;
  }

  /** A node with another cluster name must not replace the secrets of this cluster. */
  private String stored(String name) {
    return name.equals(KUBECONFIG) || cluster.equals("default") ? name : name + "." + cluster;
  }

  Optional<byte[]> secret(String name) {
    SecretPort port = secrets.port(OWNER);
    long version = port.versions().getOrDefault(stored(name), 0L);
    Secret secret = kept.get(name);
    if (secret == null || secret.version() != version) {
      secret = new Secret(version, port.read(stored(name)));
      kept.put(name, secret);
    }
    return secret.value();
  }

  Optional<Kubeconfig> kubeconfig(String name) {
    return secret(name).map(value -> Kubeconfig.ofSecret(value, OWNER + " " + stored(name)));
  }

  void setSecret(String name, String value) {
    kept.remove(name);
    if (!(secrets.set(OWNER, stored(name), value.getBytes(UTF_8), WRITER)
        instanceof Outcome.Done)) {
      throw new KubernetesException("the secret '%s' could not be stored yet".formatted(name));
    }
  }

  /** The record as it was last read. */
  K3sMembers known() {
    return known;
  }

  /** The present record. While the store is away, the last one if that has servers. */
  K3sMembers members() {
    try {
      return update(members -> members);
    } catch (UncheckedIOException e) {
      if (known.servers().isEmpty()) {
        throw e;
      }
      return known;
    }
  }

  /** Changes the record by a conditional write; returns it as it is stored. */
  K3sMembers update(UnaryOperator<K3sMembers> change) {
    Optional<KeyValueStore.Entry> entry = store.get().get(cluster);
    known = entry.map(SharedState::decode).orElse(K3sMembers.NONE);
    K3sMembers changed = change.apply(known);
    if (!changed.equals(known)) {
      long version = entry.map(KeyValueStore.Entry::version).orElse(0L);
      if (store.get().put(cluster, Json.write(changed).getBytes(UTF_8), version)
          instanceof KeyValueStore.WriteResult.Conflict) {
        throw new KubernetesException("another node has just changed the k3s cluster");
      }
      known = changed;
    }
    return known;
  }

  private static K3sMembers decode(KeyValueStore.Entry entry) {
    try {
      return Json.MAPPER.readValue(entry.value(), K3sMembers.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
