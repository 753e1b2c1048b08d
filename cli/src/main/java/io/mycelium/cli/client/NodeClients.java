package io.mycelium.cli.client;

import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Chooses the nodes that a command asks, and makes clients of them. */
public final class NodeClients {
  /** How long a command that asks every node waits for a frozen one. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final FleetOptions fleet;
  private final ApiCredentials credentials;

  NodeClients(FleetOptions fleet, ApiCredentials credentials) {
    this.fleet = fleet;
    this.credentials = credentials;
  }

  /** A client of the node that {@code --node} names, or else of any. */
  ApiClient chosen() {
    ApiClient any = any();
    return fleet
        .node()
        .filter(_ -> !isLocalNode())
        .map(Protocol::encode)
        .map(any::about)
        .orElse(any);
  }

  private ApiClient any() {
    String authority = credentials.authority();
    return ApiClient.ofAny(addresses(), credentials.token(), authority);
  }

  /** A client of one node of the directory. */
  public ApiClient local(WardenState.NodeState ready) {
    fleet.directory().ifPresent(DirectoryAccess::requireApi);
    return ApiClient.impatient(URI.create(ready.http()), credentials.token(), PATIENCE);
  }

  /** A client of the node with this id, for the routes of a component that is loaded there. */
  public ApiClient withId(String id) {
    Optional<WardenState.NodeState> local =
        fleet.context().isPresent()
            ? Optional.empty()
            : LocalNodes.ready(fleet.data()).stream()
                .filter(each -> each.node().equals(id))
                .findFirst();
    if (local.isPresent()) {
      return local(local.get());
    }
    String address = ListedNode.described(any(), id).summary().address();
    String authority = credentials.ownAuthority();
    // The token goes where a node's card points only if the fleet's authority verifies the server.
    return address.startsWith("https://") && FleetOptions.isAddress(address) && !authority.isEmpty()
        ? ApiClient.ofAny(List.of(URI.create(address)), credentials.token(), authority)
        : any();
  }

  /**
   * A client for something that belongs to one node, which must be named where there are several.
   *
   * @param subject its name in the refusal
   */
  public ApiClient named(String subject) {
    List<String> names =
        fleet.url().isPresent() || fleet.node().isPresent()
            ? List.of()
            : fleet.isRemote()
                ? List.copyOf(liveIds().keySet())
                : LocalNodes.running(fleet.data()).stream()
                    .map(WardenState.NodeState::name)
                    .toList();
    if (names.size() > 1) {
      throw new RefusedException(
          "%s is specific to a node: choose one with --node, one of %s"
              .formatted(subject, String.join(", ", names)));
    }
    return chosen();
  }

  /** Clients of all ready nodes by name, or only of the node that the options name. */
  public Map<String, ApiClient> each() {
    Optional<String> node = fleet.node();
    if (node.isPresent() && !isLocalNode()) {
      return Map.of(node.get(), chosen());
    }
    Map<String, ApiClient> clients = new TreeMap<>();
    if (fleet.url().isEmpty() && node.isEmpty() && (fleet.isRemote() || fleet.hasOtherMachines())) {
      ApiClient any = any();
      liveIds().forEach((name, id) -> clients.put(name, any.about(id)));
    } else if (fleet.url().isEmpty()) {
      LocalNodes.ready(fleet.data()).stream()
          .filter(this::isMeant)
          .forEach(each -> clients.put(each.name(), local(each)));
    }
    return clients.isEmpty() ? Map.of(addresses().getFirst().toString(), chosen()) : clients;
  }

  /** The list of nodes; the context learns their addresses from it. */
  List<ListedNode> listed() {
    List<ListedNode> nodes = ListedNode.all(any());
    fleet.context().ifPresent(known -> Contexts.ofUser().learn(known, nodes));
    return nodes;
  }

  /** The ids of the nodes that are not lost, by name. */
  private Map<String, String> liveIds() {
    Map<String, String> ids = new TreeMap<>();
    listed().stream()
        .filter(each -> !each.isLost())
        .forEach(each -> ids.put(each.name().orElse(each.id()), each.id()));
    return ids;
  }

  /** Whether --node, if given, is left to the directory: it is not a node of another machine. */
  private boolean isLocalNode() {
    return !fleet.isRemote()
        && fleet
            .node()
            .flatMap(node -> fleet.names().find(node))
            .map(id -> fleet.names().nameOfId().get(id))
            .filter(name -> Files.notExists(fleet.directory().orElseThrow().node(name)))
            .isEmpty();
  }

  private boolean isMeant(WardenState.NodeState each) {
    String node = fleet.node().orElse(each.name());
    return each.name().equals(node)
        || new NodeNames(Map.of(each.node(), each.name()))
            .find(node)
            .equals(Optional.of(each.node()));
  }

  /** MYCELIUM_URL must not send the token of a named context to another server. */
  private boolean mayGetToken(URI url) {
    return !fleet.namesContext() || !url.toString().equals(System.getenv("MYCELIUM_URL"));
  }

  private List<URI> addresses() {
    return fleet
        .url()
        .filter(this::mayGetToken)
        .map(List::of)
        .or(() -> fleet.context().map(Context::urls))
        .orElseGet(this::localAddresses);
  }

  private List<URI> localAddresses() {
    Path data = fleet.data();
    fleet.directory().ifPresent(DirectoryAccess::requireApi);
    // Nodes answer without their warden too.
    List<WardenState.NodeState> running = LocalNodes.running(data);
    if (running.isEmpty() && WardenClient.find(data).isEmpty()) {
      throw new RefusedException(LocalNodes.absence(data));
    }
    List<URI> ready =
        running.stream()
            .filter(each -> each.isReady() && (!isLocalNode() || isMeant(each)))
            .map(each -> URI.create(each.http()))
            .toList();
    if (ready.isEmpty()) {
      String why = LocalNodes.standings(data, false);
      throw new RefusedException(
          "%s is ready in %s%s"
              .formatted(
                  fleet.node().map("no node named "::concat).orElse("no node"),
                  data,
                  why.isEmpty() ? "" : ": " + why));
    }
    return ready;
  }
}
