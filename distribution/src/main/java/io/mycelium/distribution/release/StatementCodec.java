package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.util.ArrayList;
import java.util.List;

/** Statements as deterministic CBOR: a map of version, kind, fleet and the fields of the kind. */
final class StatementCodec {
  static final String CONTENT_TYPE = "application/vnd.mycelium.release-statement+cbor";
  static final int MAX_BYTES = BundleLimits.MAX_ENVELOPE_BYTES + (8 << 10);

  private static final int VERSION = 1;
  private static final int DELEGATE = 1;
  private static final int PUBLISH = 2;
  private static final int YANK = 3;
  private static final int REVOKE = 4;
  private static final int REVOKE_KEY = 5;
  private static final int ROTATE = 6;
  private static final int BOUND = 7;
  private static final int REVOKE_NODE = 8;
  private static final int APPOINT_WITNESSES = 9;
  private static final int SUMMARY = 11;
  private static final int MAX_TEXT_BYTES = 4 * ReleaseStatement.MAX_REASON_LENGTH;
  private static final int MAX_FIELDS = 16;

  private StatementCodec() {}

  static byte[] encode(ReleaseStatement statement, KeyId fleet) {
    CborWriter out = new CborWriter();
    switch (statement) {
      case ReleaseStatement.Delegate(NamePattern pattern, PublicKeySet key, int threshold) -> {
        head(out, 6, DELEGATE, fleet);
        out.integer(3).text(pattern.value());
        out.integer(4).bytes(key.encoded());
        out.integer(5).integer(threshold);
      }
      case ReleaseStatement.Publish publish -> {
        Version replaces = publish.replaces();
        head(out, replaces == null ? 8 : 9, PUBLISH, fleet);
        out.integer(3).text(publish.component().value());
        out.integer(4).text(publish.version().toString());
        out.integer(5).bytes(publish.root().bytes());
        out.integer(6).bytes(publish.envelopeDigest().bytes());
        out.integer(7).bytes(publish.envelope());
        if (replaces != null) {
          out.integer(8).text(replaces.toString());
        }
      }
      case ReleaseStatement.Summary(long last, Digest outlines) -> {
        head(out, 5, SUMMARY, fleet);
        out.integer(3).bytes(outlines.bytes()).integer(4).integer(last);
      }
      case ReleaseStatement.Yank(ComponentId component, Version version, String reason) -> {
        head(out, 6, YANK, fleet);
        withdrawal(out, component, version, reason);
      }
      case ReleaseStatement.Revoke(ComponentId component, Version version, String reason) -> {
        head(out, 6, REVOKE, fleet);
        withdrawal(out, component, version, reason);
      }
      case ReleaseStatement.RevokeKey(KeyId key, String reason) -> {
        head(out, 5, REVOKE_KEY, fleet);
        out.integer(3).bytes(key.bytes());
        out.integer(4).text(reason);
      }
      case ReleaseStatement.RevokeNode(NodeId node, String reason) -> {
        head(out, 5, REVOKE_NODE, fleet);
        out.integer(3).bytes(Digest.ofHex(node.value()).bytes());
        out.integer(4).text(reason);
      }
      case ReleaseStatement.AppointWitnesses(List<NodeId> nodes, long after) -> {
        head(out, 5, APPOINT_WITNESSES, fleet);
        out.integer(3).array(nodes.size());
        nodes.forEach(node -> out.bytes(Digest.ofHex(node.value()).bytes()));
        out.integer(4).integer(after);
      }
      case ReleaseStatement.Rotate(RootOfTrust next, boolean endsFirstKey) -> {
        KeyGroup witnesses = next.witnesses();
        head(out, (witnesses == null ? 6 : 7) + (endsFirstKey ? 1 : 0), ROTATE, fleet);
        out.integer(3).integer(next.version());
        group(out.integer(4), next.root());
        group(out.integer(5), next.directors());
        if (witnesses != null) {
          group(out.integer(6), witnesses);
        }
        if (endsFirstKey) {
          out.integer(7).integer(1);
        }
      }
      case ReleaseStatement.Bound(NamePattern pattern, VersionRange range, long after) -> {
        head(out, 6, BOUND, fleet);
        out.integer(3).text(pattern.value());
        out.integer(4).text(range.toString());
        out.integer(5).integer(after);
      }
    }
    return out.toBytes();
  }

  private static void withdrawal(
      CborWriter out, ComponentId component, Version version, String reason) {
    out.integer(3).text(component.value());
    out.integer(4).text(version.toString());
    out.integer(5).text(reason);
  }

  /** The threshold, then the keys. */
  static void group(CborWriter out, KeyGroup group) {
    out.array(1 + group.keys().size()).integer(group.threshold());
    group.keys().forEach(key -> out.bytes(key.encoded()));
  }

  private static KeyGroup group(CborReader in, int key) {
    in.literal(key);
    return group(in);
  }

  static KeyGroup group(CborReader in) {
    int keys = in.array(1 + KeyGroup.MAX_KEYS) - 1;
    int threshold = (int) in.integer(1, KeyGroup.MAX_KEYS);
    List<PublicKeySet> members = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      members.add(PublicKeySet.decode(in.bytes(PublicKeySet.MAX_BYTES)));
    }
    return new KeyGroup(threshold, members);
  }

  static Decoded decode(byte[] encoded) {
    try {
      CborReader in = new CborReader(encoded, MAX_BYTES);
      int fields = in.map(MAX_FIELDS);
      in.literal(0);
      long version = in.integer(0, Long.MAX_VALUE);
      if (version != VERSION) {
        throw new VerificationException(
            Reason.UNSUPPORTED_VERSION,
            "statement version %d; this program reads %d".formatted(version, VERSION));
      }
      in.literal(1);
      int kind = (int) in.integer(DELEGATE, SUMMARY);
      in.literal(2);
      KeyId fleet = KeyId.of(Digest.ofRaw(in.bytes(Digest.BYTES)));
      ReleaseStatement statement = fields(in, kind, fields);
      in.end();
      return new Decoded(statement, fleet);
    } catch (CborException | IllegalArgumentException e) {
      throw new VerificationException(
          Reason.MALFORMED_ENVELOPE, "the statement is malformed: " + e.getMessage(), e);
    }
  }

  private static void head(CborWriter out, int fields, int kind, KeyId fleet) {
    out.map(fields).integer(0).integer(VERSION).integer(1).integer(kind);
    out.integer(2).bytes(fleet.bytes());
  }

  private static ReleaseStatement fields(CborReader in, int kind, int fields) {
    return switch (kind) {
      case DELEGATE -> {
        exactly(fields, 6);
        NamePattern pattern = new NamePattern(text(in, 3));
        in.literal(4);
        PublicKeySet key = PublicKeySet.decode(in.bytes(PublicKeySet.MAX_BYTES));
        in.literal(5);
        int threshold = (int) in.integer(1, KeyGroup.MAX_KEYS);
        yield new ReleaseStatement.Delegate(pattern, key, threshold);
      }
      case PUBLISH -> publication(in, fields);
      case SUMMARY -> summary(in, fields);
      case ROTATE -> rotation(in, fields);
      case BOUND -> {
        exactly(fields, 6);
        NamePattern pattern = new NamePattern(text(in, 3));
        VersionRange range = range(text(in, 4));
        in.literal(5);
        yield new ReleaseStatement.Bound(pattern, range, in.integer(0, Long.MAX_VALUE));
      }
      case REVOKE_KEY -> {
        exactly(fields, 5);
        KeyId key = KeyId.of(digest(in, 3));
        yield new ReleaseStatement.RevokeKey(key, text(in, 4));
      }
      case REVOKE_NODE -> {
        exactly(fields, 5);
        NodeId node = new NodeId(digest(in, 3).hex());
        yield new ReleaseStatement.RevokeNode(node, text(in, 4));
      }
      case APPOINT_WITNESSES -> appointment(in, fields);
      case YANK, REVOKE -> {
        exactly(fields, 6);
        ComponentId component = new ComponentId(text(in, 3));
        Version version = Version.parse(text(in, 4));
        String reason = text(in, 5);
        yield kind == YANK
            ? new ReleaseStatement.Yank(component, version, reason)
            : new ReleaseStatement.Revoke(component, version, reason);
      }
      default -> throw new IllegalArgumentException("there is no kind " + kind);
    };
  }

  private static ReleaseStatement rotation(CborReader in, int fields) {
    exactly(fields, Math.clamp(fields, 6, 8));
    in.literal(3);
    long version = in.integer(1, Long.MAX_VALUE);
    KeyGroup root = group(in, 4);
    KeyGroup directors = group(in, 5);
    long key = fields == 6 ? 0 : in.integer(6, fields == 8 ? 6 : 7);
    KeyGroup witnesses = key == 6 ? group(in) : null;
    if (fields == 8) {
      key = in.integer(7, 7);
    }
    if (key == 7) {
      in.literal(1);
    }
    return new ReleaseStatement.Rotate(
        new RootOfTrust(version, root, directors, witnesses), key == 7);
  }

  private static ReleaseStatement publication(CborReader in, int fields) {
    boolean replaces = fields == 9;
    exactly(fields, replaces ? 9 : 8);
    ComponentId component = new ComponentId(text(in, 3));
    Version version = Version.parse(text(in, 4));
    Digest root = digest(in, 5);
    Digest envelopeDigest = digest(in, 6);
    in.literal(7);
    byte[] envelope = in.bytes(BundleLimits.MAX_ENVELOPE_BYTES);
    Version earlier = replaces ? Version.parse(text(in, 8)) : null;
    return new ReleaseStatement.Publish(
        component, version, root, envelopeDigest, envelope, earlier);
  }

  private static ReleaseStatement summary(CborReader in, int fields) {
    exactly(fields, 5);
    Digest outlines = digest(in, 3);
    in.literal(4);
    return new ReleaseStatement.Summary(in.integer(0, ReleaseLog.MAX_STATEMENTS), outlines);
  }

  private static ReleaseStatement appointment(CborReader in, int fields) {
    exactly(fields, 5);
    in.literal(3);
    List<NodeId> nodes = new ArrayList<>();
    for (int left = in.array(ReleaseStatement.AppointWitnesses.MAX_NODES); left > 0; left--) {
      nodes.add(new NodeId(Digest.ofRaw(in.bytes(Digest.BYTES)).hex()));
    }
    in.literal(4);
    return new ReleaseStatement.AppointWitnesses(nodes, in.integer(0, Long.MAX_VALUE));
  }

  private static VersionRange range(String text) {
    VersionRange range = VersionRange.parse(text);
    if (!range.toString().equals(text)) {
      throw new IllegalArgumentException("range '%s' is written '%s'".formatted(text, range));
    }
    return range;
  }

  private static String text(CborReader in, int key) {
    in.literal(key);
    return in.text(MAX_TEXT_BYTES);
  }

  private static Digest digest(CborReader in, int key) {
    in.literal(key);
    return Digest.ofRaw(in.bytes(Digest.BYTES));
  }

  private static void exactly(int actual, int expected) {
    if (actual != expected) {
      throw new IllegalArgumentException("%d fields, not %d".formatted(actual, expected));
    }
  }

  /** A statement, and the id of the root key of the fleet that it is meant for. */
  record Decoded(ReleaseStatement statement, KeyId fleet) {}
}
