package io.mycelium.node.api.release;

import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ResourcesApi.KeyFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Shows the trusted keys and what each may sign, from the release log as verified here. */
public final class KeyView {
  private KeyView() {}

  public static List<Resource> keys(ReleaseLog log) {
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
    return Resource.of(
        role + "/" + key, new KeyFacts(key, role, "nothing: " + reason, null, null, null, index));
  }

  private static List<Resource> group(String role, long version, KeyGroup group, String said) {
    String signs = "%d of %d%s".formatted(group.threshold(), group.keys().size(), said);
    return group.keys().stream()
        .map(
            key ->
                Resource.of(
                    role + "/" + key.id(),
                    new KeyFacts(
                        key.id().hex(),
                        role,
                        signs,
                        version,
                        group.threshold(),
                        key.encoded(),
                        null)))
        .toList();
  }

  private static Resource publisher(KeyId id, TrustView trust) {
    String signs =
        trust.patternsOf(id).stream()
            .sorted()
            .map(pattern -> signs(pattern, trust))
            .collect(Collectors.joining(" "));
    byte[] key = trust.key(id).map(PublicKeySet::encoded).orElse(null);
    return Resource.of(
        "publisher/" + id,
        new KeyFacts(
            id.hex(), "publisher", signs.isEmpty() ? "nothing" : signs, null, null, key, null));
  }

  private static String signs(NamePattern pattern, TrustView trust) {
    int threshold = trust.thresholdOf(pattern);
    return threshold == 1 ? pattern.value() : "%s(%d keys)".formatted(pattern.value(), threshold);
  }
}
