package io.mycelium.node.proof;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.TreeSource;
import io.mycelium.audit.proof.TreeStep;
import io.mycelium.node.wiring.Sclerotia;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Carries the steps of the tree over the feed from the sclerotia, which read it, to the others.
 *
 * @param own the steps of this member
 */
public record SharedTree(Sclerotia sclerotia, TreeSource own) implements TreeSource {
  /** The route between nodes. */
  public static final String ROUTE = "GET tree-steps";

  private static final String LEAVES = "leaves";
  private static final int FOUND = 200;
  private static final int MISSING = 404;

  @Override
  public Optional<List<TreeStep>> stepsFrom(long leaves) {
    Map<String, String> query = Map.of(LEAVES, Long.toString(leaves));
    for (NodeId node : sclerotia.sources()) {
      Optional<List<TreeStep>> steps =
          sclerotia
              .ask(node, ROUTE, query, Sclerotia.PROMPTLY)
              .filter(it -> it.status() == FOUND)
              .flatMap(it -> TreeStep.decode(it.json()));
      if (steps.isPresent()) {
        return steps;
      }
    }
    return Optional.empty();
  }

  /** Answers another member. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    return own.stepsFrom(Long.parseLong(request.query().getOrDefault(LEAVES, "0")))
        .map(steps -> new RelayEndpoint.Answer(FOUND, TreeStep.encode(steps)))
        .orElse(new RelayEndpoint.Answer(MISSING, ""));
  }
}
