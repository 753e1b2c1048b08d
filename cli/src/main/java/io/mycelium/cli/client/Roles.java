package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mycelium.fleet.routes.NodesApi.NodeRoleFacts;
import io.mycelium.fleet.routes.NodesApi.RoleReportFacts;
import java.util.List;

/** The report on the roles of all nodes. */
public record Roles(JsonNode json) {
  /** A node's item as it came; a missing one if the report lacks the node. */
  public JsonNode item(String node) {
    return Answers.items(json)
        .valueStream()
        .filter(each -> Answers.name(each).equals(node))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** A node's role; all its facts are empty if the report lacks the node. */
  public NodeRoleFacts of(String node) {
    return Answers.facts(item(node), NodeRoleFacts.class);
  }

  /** The ids of the nodes. */
  public List<String> nodes() {
    return Answers.items(json).valueStream().map(Answers::name).toList();
  }

  /** Whether a node holds the role. */
  public boolean isSclerotium(String node) {
    return isSclerotiumKind(of(node).kind());
  }

  /** Whether nodes of this kind hold the role. */
  public static boolean isSclerotiumKind(String kind) {
    return kind.endsWith("sclerotium");
  }

  /** Whether enough witnesses run to hand over to others. */
  public boolean witnessMajorityRuns() {
    return Answers.facts(json, RoleReportFacts.class).witnessMajorityRuns();
  }
}
