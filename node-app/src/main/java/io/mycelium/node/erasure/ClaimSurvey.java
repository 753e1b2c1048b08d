package io.mycelium.node.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.fleet.api.Json;
import io.mycelium.node.log.RelayedLogs;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Asks the reachable nodes for their {@link FileClaims}. Blocks. */
record ClaimSurvey(RelayedLogs.Relay relay) {
  /** The parameter with the digests in question. */
  static final String FILES = "claims-to";

  private static final String AFTER = "after";
  private static final String CLAIMS = "claims";
  private static final int PAGE = 250;
  private static final int AT_ONCE = 16;

  /** The owner is as in {@link FileClaims}. */
  record Claim(Digest file, String owner) {}

  /** The claims, and the nodes that have told all of theirs. */
  record Findings(Set<Claim> claims, Set<NodeId> answered) {}

  /** One page of a node's claims: sorted texts, each a digest and an owner. */
  static String answer(FileClaims claims, Map<String, String> query) {
    NavigableSet<String> lines = new TreeSet<>();
    claims.forEach(
        Stream.of(query.getOrDefault(FILES, "").split(",")).map(Digest::new).toList(),
        (file, owner) -> lines.add(file.hex() + " " + owner));
    return Json.write(
        Map.of(
            CLAIMS,
            lines.tailSet(query.getOrDefault(AFTER, ""), false).stream().limit(PAGE).toList()));
  }

  Findings to(Set<Digest> files) {
    Findings found = new Findings(ConcurrentHashMap.newKeySet(), new HashSet<>());
    relay.reachable().stream()
        .gather(Gatherers.mapConcurrent(AT_ONCE, node -> Map.entry(node, ask(node, files, found))))
        .filter(Map.Entry::getValue)
        .forEach(answer -> found.answered().add(answer.getKey()));
    return found;
  }

  /** Returns whether the node has told all its claims. */
  private boolean ask(NodeId node, Set<Digest> files, Findings found) {
    for (List<Digest> part :
        files.stream().gather(Gatherers.windowFixed(Erasure.MAX_FILES)).toList()) {
      String digests = part.stream().map(Digest::hex).collect(Collectors.joining(","));
      List<String> page = List.of("");
      do {
        Map<String, String> query = Map.of(FILES, digests, AFTER, page.getLast());
        RelayEndpoint.Answer answer =
            relay
                .call(node, new RelayEndpoint.Request(LocalErasure.ROUTE, Map.of(), query, "", ""))
                .orElse(null);
        if (answer == null || answer.status() != LocalErasure.DONE) {
          return false;
        }
        page =
            Json.literal(answer.json()).path(CLAIMS).valueStream().map(JsonNode::asText).toList();
        page.stream()
            .map(line -> line.split(" ", 2))
            .forEach(parts -> found.claims().add(new Claim(new Digest(parts[0]), parts[1])));
      } while (page.size() == PAGE);
    }
    return true;
  }
}
