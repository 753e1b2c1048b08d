package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A statement in the release log. */
public sealed interface ReleaseStatement {
  /**
   * A publisher key may sign for the names that match a pattern. Signed by the root.
   *
   * @param pattern the names
   * @param key the publisher's public key
   * @param threshold how many keys must sign for these names together, from now on; it never falls
   */
  record Delegate(NamePattern pattern, PublicKeySet key, int threshold)
      implements ReleaseStatement {
    /** Refuses a threshold that no group of keys can have. */
    public Delegate {
      if (threshold < 1 || threshold > KeyGroup.MAX_KEYS) {
        throw new IllegalArgumentException(
            "threshold %d is not in 1 to %d".formatted(threshold, KeyGroup.MAX_KEYS));
      }
    }

    /** A key that may sign alone. */
    public Delegate(NamePattern pattern, PublicKeySet key) {
      this(pattern, key, 1);
    }
  }

  /**
   * Replaces the fleet's root of trust. Signed by both the current and the next root, each with its
   * threshold of keys.
   *
   * @param next the next root
   * @param endsFirstKey whether the first root key loses the names that were delegated to it
   */
  record Rotate(RootOfTrust next, boolean endsFirstKey) implements ReleaseStatement {
    /** A rotation that ends no delegation. */
    public Rotate(RootOfTrust next) {
      this(next, false);
    }

    /** The rotation of a log's root, which ends the first key's names while that key is in it. */
    public static Rotate of(ReleaseLog log, RootOfTrust next) {
      KeyId first = log.firstKey().id();
      return new Rotate(
          next, log.root().key(first).isPresent() && !log.trust().patternsOf(first).isEmpty());
    }
  }

  /**
   * Limits the fleet to these versions of some components, regardless of their publishers. Replaces
   * the earlier bound for the same pattern. Signed by the directors.
   *
   * @param pattern the components
   * @param range the versions; every one for no bound
   * @param after the last index of the log that the directors knew, so that an old statement can't
   *     be replayed
   */
  record Bound(NamePattern pattern, VersionRange range, long after) implements ReleaseStatement {}

  /**
   * Publishes a release. Signed by the publisher that signed its manifest. The statement carries
   * the envelope, so that any holder of the log can verify the content without another fetch.
   *
   * @param component the name
   * @param version the version
   * @param root the Merkle root of the content
   * @param envelopeDigest the digest of the envelope
   * @param envelope the signed manifest
   * @param replaces another version, which is yanked when this one takes effect
   */
  record Publish(
      ComponentId component,
      Version version,
      Digest root,
      Digest envelopeDigest,
      byte[] envelope,
      @Nullable Version replaces)
      implements ReleaseStatement {
    /** Refuses an envelope over the limit of the format. */
    public Publish {
      if (envelope.length > BundleLimits.MAX_ENVELOPE_BYTES) {
        throw new IllegalArgumentException(
            "envelope of %d bytes; at most %d are allowed"
                .formatted(envelope.length, BundleLimits.MAX_ENVELOPE_BYTES));
      }
      if (version.equals(replaces)) {
        throw new IllegalArgumentException("version %s can't replace itself".formatted(version));
      }
      envelope = envelope.clone();
    }

    /** A publication that replaces no version. */
    public Publish(
        ComponentId component,
        Version version,
        Digest root,
        Digest envelopeDigest,
        byte[] envelope) {
      this(component, version, root, envelopeDigest, envelope, null);
    }

    /** The same publication, which also yanks a version unless that is null. */
    public Publish replacing(@Nullable Version earlier) {
      return new Publish(component, version, root, envelopeDigest, envelope, earlier);
    }

    /** The statement that publishes a verified release. */
    public static Publish of(VerifiedManifest verified) {
      return new Publish(
          verified.manifest().component(),
          verified.manifest().version(),
          verified.manifest().root(),
          verified.envelopeDigest(),
          verified.envelope());
    }

    @Override
    public byte[] envelope() {
      return envelope.clone();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Publish that
          && component.equals(that.component)
          && version.equals(that.version)
          && root.equals(that.root)
          && envelopeDigest.equals(that.envelopeDigest)
          && Objects.equals(replaces, that.replaces)
          && Arrays.equals(envelope, that.envelope);
    }

    @Override
    public int hashCode() {
      return Objects.hash(component, version, root, envelopeDigest);
    }

    @Override
    public String toString() {
      return "Publish[%s %s %s]".formatted(component, version, root);
    }
  }

  /**
   * Prevents new uses of a release; running ones get some time to end. Signed by as many keys that
   * may sign for the name as a release of it needs, or by the root.
   *
   * @param component the name
   * @param version the version
   * @param reason one line for people
   */
  record Yank(ComponentId component, Version version, String reason) implements ReleaseStatement {
    /** Refuses a reason that is empty, too long or more than one line. */
    public Yank {
      requireLine(reason);
    }
  }

  /**
   * Revokes a dangerous release: its running uses end at once. Signed as a yank is.
   *
   * @param component the name
   * @param version the version
   * @param reason one line for people
   */
  record Revoke(ComponentId component, Version version, String reason) implements ReleaseStatement {
    /** Refuses a reason that is empty, too long or more than one line. */
    public Revoke {
      requireLine(reason);
    }
  }

  /**
   * Revokes a compromised publisher key permanently, together with the releases that it signed.
   * Signed by the root.
   *
   * @param key the publisher key
   * @param reason one line for people
   */
  record RevokeKey(KeyId key, String reason) implements ReleaseStatement {
    /** Refuses a reason that is empty, too long or more than one line. */
    public RevokeKey {
      requireLine(reason);
    }
  }

  /**
   * Revokes a node with a compromised key: it is permanently excluded from the fleet, though its
   * certificate has not expired. Signed by the root.
   *
   * @param node the id of the node, which is that of its key
   * @param reason one line for people
   */
  record RevokeNode(NodeId node, String reason) implements ReleaseStatement {
    /** Refuses a reason that is empty, too long or more than one line. */
    public RevokeNode {
      requireLine(reason);
    }
  }

  /**
   * Appoints these nodes as the log's witnesses, in place of the earlier ones. Signed by the root.
   *
   * @param nodes in the order of their ids, each once
   * @param after the last index of the log that the root knew, so that an old statement can't be
   *     replayed
   */
  record AppointWitnesses(List<NodeId> nodes, long after) implements ReleaseStatement {
    /** The most witnesses. */
    public static final int MAX_NODES = 7;

    /** Refuses too few or too many nodes, and any other order. */
    public AppointWitnesses {
      nodes = List.copyOf(nodes);
      if (nodes.isEmpty() || nodes.size() > MAX_NODES) {
        throw new IllegalArgumentException(
            "%d witnesses; name 1 to %d".formatted(nodes.size(), MAX_NODES));
      }
      if (!nodes.equals(nodes.stream().sorted().distinct().toList())) {
        throw new IllegalArgumentException("witnesses are sorted, and none comes twice");
      }
    }
  }

  /**
   * Vouches for the statements up to an index, so that a reader needs only their outlines. It
   * changes nothing else. Signed by the root.
   *
   * @param last the last index that it covers
   * @param outlines the digest of the outlines
   */
  record Summary(long last, Digest outlines) implements ReleaseStatement {}

  /** Whether the statement withdraws releases without waiting for witnesses. */
  default boolean withdrawsReleases() {
    return this instanceof Yank || this instanceof Revoke || this instanceof RevokeKey;
  }

  /** The longest reason, in characters. */
  int MAX_REASON_LENGTH = 200;

  private static void requireLine(String reason) {
    if (reason.isBlank()
        || reason.length() > MAX_REASON_LENGTH
        || reason.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "reason '%s' is not one line of 1 to %d characters"
              .formatted(
                  reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)),
                  MAX_REASON_LENGTH));
    }
  }
}
