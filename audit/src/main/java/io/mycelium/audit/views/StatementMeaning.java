package io.mycelium.audit.views;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.RootOfTrust;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
      case ReleaseStatement.Rotate(var next, boolean endsFirstKey) ->
          of(next)
              + (endsFirstKey
                  ? " The first root key may no longer publish or withdraw as a publisher; its releases stay."
                  : "");
      case ReleaseStatement.Bound bound -> of(bound);
      case ReleaseStatement.Publish publish ->
          published(publish.component(), publish.version(), publish.root(), publish.replaces());
      case ReleaseStatement.Summary(long last, var outlines) ->
          "Nodes may take the statements up to %d unverified, by outlines with the digest %s."
              .formatted(last, outlines);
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

  /** The same for a statement of a log, without reading its bytes. */
  static String of(LogEntry entry) {
    return entry
        .publication()
        .map(is -> published(is.component(), is.version(), is.root(), is.replaces()))
        .orElseGet(() -> of(entry.statement()));
  }

  private static String published(
      ComponentId component, Version version, Digest root, @Nullable Version replaces) {
    return "%s %s is published with the content %s%s."
        .formatted(component, version, root, replaces == null ? "" : ", and yanks " + replaces);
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
