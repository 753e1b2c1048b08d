package io.mycelium.node.api.actors;

import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.fleet.api.Resource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Whose signatures count for what, from the release log that was verified here. */
final class KeyView {
  private KeyView() {}

  static List<Resource> keys(ReleaseLog log) {
    RootOfTrust root = log.root();
    List<Resource> keys = new ArrayList<>();
    String bounds =
        log.bounds().stream()
            .map(bound -> ", allows %s %s".formatted(bound.pattern(), bound.range()))
            .collect(Collectors.joining());
    keys.addAll(group("root", root.version(), root.root(), ""));
    keys.addAll(group("director", root.version(), root.directors(), bounds));
    if (root.witnesses() != null) {
      keys.addAll(group("witness", root.version(), root.witnesses(), ""));
    }
    TrustView trust = log.trust();
    trust.keys().stream().sorted().forEach(id -> keys.add(publisher(id, trust)));
    trust.revocations().stream()
        .flatMap(index -> log.entriesFrom(index, 1).stream())
        .forEach(
            entry -> {
              if (entry.statement() instanceof ReleaseStatement.RevokeKey(var key, var reason)) {
                keys.add(revoked("revoked-key", key.hex(), entry.index(), reason));
              }
            });
    log.revokedNodes()
        .forEach(
            node ->
                keys.add(
                    revoked("revoked-node", node.node().value(), node.index(), node.reason())));
    return keys;
  }

  private static Resource revoked(String role, String key, long index, String reason) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("key", key);
    facts.put("role", role);
    facts.put("signs", "nothing: " + reason);
    facts.put("revoked-at", index);
    return new Resource(role + "/" + key, facts);
  }

  private static List<Resource> group(String role, long version, KeyGroup group, String said) {
    return group.keys().stream()
        .map(
            key -> {
              Map<String, Object> facts = facts(key.id(), role);
              facts.put(
                  "signs", "%d of %d%s".formatted(group.threshold(), group.keys().size(), said));
              facts.put("root-version", version);
              facts.put("threshold", group.threshold());
              facts.put("public", text(key));
              return new Resource(role + "/" + key.id(), facts);
            })
        .toList();
  }

  private static Resource publisher(KeyId id, TrustView trust) {
    Map<String, Object> facts = facts(id, "publisher");
    facts.put(
        "signs",
        trust.patternsOf(id).stream()
            .sorted()
            .map(pattern -> signs(pattern, trust))
            .collect(Collectors.joining(" ")));
    trust.key(id).ifPresent(key -> facts.put("public", text(key)));
    return new Resource("publisher/" + id, facts);
  }

  private static String signs(NamePattern pattern, TrustView trust) {
    int threshold = trust.thresholdOf(pattern);
    return threshold == 1 ? pattern.value() : "%s(%d keys)".formatted(pattern.value(), threshold);
  }

  private static Map<String, Object> facts(KeyId id, String role) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("key", id.hex());
    facts.put("role", role);
    return facts;
  }

  private static String text(PublicKeySet key) {
    return Base64.getEncoder().encodeToString(key.encoded());
  }
}
