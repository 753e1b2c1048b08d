package io.mycelium.audit.views;

import io.mycelium.api.VersionRange;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.RootOfTrust;
import java.util.stream.Collectors;

/** Puts a statement of the release log in words, for its signers and its readers. */
public final class StatementMeaning {
  private StatementMeaning() {}

  /** One statement in sentences. */
  public static String of(ReleaseStatement statement) {
    return switch (statement) {
      case ReleaseStatement.Delegate(var pattern, var key, int threshold) ->
          "Key %s may publish components named '%s'%s."
              .formatted(
                  key.id(),
                  pattern.value(),
                  threshold == 1 ? "" : "; %d keys must sign each of them".formatted(threshold));
      case ReleaseStatement.Rotate(var next) -> of(next);
      case ReleaseStatement.Bound bound -> of(bound);
      case ReleaseStatement.Publish publish ->
          "%s %s is published with the content %s."
              .formatted(publish.component(), publish.version(), publish.root());
      case ReleaseStatement.Yank(var component, var version, var reason) ->
          "%s %s gets no new tasks; running tasks have a few minutes to finish. Reason: %s"
              .formatted(component, version, reason);
      case ReleaseStatement.Revoke(var component, var version, var reason) ->
          "%s %s is revoked as dangerous and is stopped at once. Reason: %s"
              .formatted(component, version, reason);
      case ReleaseStatement.RevokeKey(KeyId key, var reason) ->
          ("Key %s is permanently revoked, and releases that only it signed are stopped at"
                  + " once. Reason: %s")
              .formatted(key, reason);
      case ReleaseStatement.RevokeNode(var node, var reason) ->
          "Node %s is permanently excluded from the fleet. Reason: %s".formatted(node, reason);
      case ReleaseStatement.AppointWitnesses appoint ->
          "From now on the nodes %s witness the release log, in place of all before them."
              .formatted(appoint.nodes());
    };
  }

  private static String of(ReleaseStatement.Bound bound) {
    String pattern = bound.pattern().value();
    return bound.range().equals(VersionRange.ANY)
        ? "Every version of '%s' may run.".formatted(pattern)
        : "For '%s', only versions in %s may run.".formatted(pattern, bound.range());
  }

  private static String of(RootOfTrust next) {
    return "From now on %s are the fleet's root (version %d), and %s are its directors. %s"
        .formatted(
            of(next.root()),
            next.version(),
            of(next.directors()),
            next.witnesses() == null
                ? "The release log needs no external witness."
                : "The release log is used only as far as %s have signed it."
                    .formatted(of(next.witnesses())));
  }

  private static String of(KeyGroup group) {
    return "%d of the keys %s"
        .formatted(
            group.threshold(),
            group.keys().stream()
                .map(key -> key.id().hex())
                .collect(Collectors.joining(", ", "[", "]")));
  }
}
