package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.Table;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.List;
import java.util.Optional;

/** A node as the list of nodes, or its description, has it. */
public record ListedNode(JsonNode json) {
  /** Asks for all nodes. */
  public static List<ListedNode> all(ApiClient client) {
    return of(Answers.items(client.json(ResourcesApi.all(ResourceKind.NODES))));
  }

  /** Asks for the details of one node. */
  public static ListedNode described(ApiClient client, String id) {
    return new ListedNode(client.json(ResourcesApi.one(ResourceKind.NODES, id)));
  }

  /** The items of a list of nodes. */
  public static List<ListedNode> of(JsonNode items) {
    return items.valueStream().map(ListedNode::new).toList();
  }

  /** The node's id. */
  public String id() {
    return Answers.name(json);
  }

  /** The node's name, if the fleet knows one. */
  public Optional<String> name() {
    return Optional.ofNullable(facts(NodeFacts.Origin.class).name())
        .filter(name -> !name.isEmpty());
  }

  /** The node's name, or else the beginning of its id. */
  public String label() {
    return name().orElseGet(() -> Table.shortened(id()));
  }

  /** The facts that every node has. */
  public NodeFacts.Summary summary() {
    return facts(NodeFacts.Summary.class);
  }

  /** The facts of the node's card, if the answering node has that card. */
  public Optional<NodeFacts.Announced> card() {
    return Optional.of(facts(NodeFacts.Announced.class))
        .filter(_ -> json.path("facts").has("disk-free-bytes"));
  }

  /** Whether the node was lost or removed. */
  public boolean isLost() {
    return summary().state().equals("lost");
  }

  /** One part of the node's facts. */
  public <T extends NodeFacts> T facts(Class<T> part) {
    return Answers.facts(json, part);
  }
}
