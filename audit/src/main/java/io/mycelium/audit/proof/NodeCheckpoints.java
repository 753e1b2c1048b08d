package io.mycelium.audit.proof;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;

/**
 * The checkpoints of one node, as it hands them to others.
 *
 * @param certificate the node's certificate, in DER
 * @param alarm why the node has stopped signing; empty if it has not
 * @param signed its checkpoints, the oldest first
 */
public record NodeCheckpoints(byte[] certificate, String alarm, List<byte[]> signed) {
  /** The most checkpoints that a node keeps. */
  static final int MAX_KEPT = 64;

  /** The longest encoded form. */
  static final int MAX_BYTES = 256 << 10;

  private static final int FIELDS = 3;

  /** Copies the list. */
  public NodeCheckpoints {
    signed = List.copyOf(signed);
  }

  /** As CBOR. */
  public byte[] encoded() {
    CborWriter out = new CborWriter().array(FIELDS).bytes(certificate).text(alarm);
    return writeSigned(out, signed).toBytes();
  }

  /** Reads the form of {@link #encoded}, and throws {@link CborException} on any other. */
  public static NodeCheckpoints decode(byte[] encoded) {
    CborReader in = new CborReader(encoded, MAX_BYTES);
    var _ = in.array(FIELDS);
    NodeCheckpoints read =
        new NodeCheckpoints(in.bytes(MAX_BYTES), in.text(MAX_BYTES), readSigned(in));
    in.end();
    return read;
  }

  static CborWriter writeSigned(CborWriter out, List<byte[]> signed) {
    out.array(signed.size());
    signed.forEach(out::bytes);
    return out;
  }

  static List<byte[]> readSigned(CborReader in) {
    List<byte[]> signed = new ArrayList<>();
    for (int left = in.array(MAX_KEPT); left > 0; left--) {
      signed.add(in.bytes(Checkpoint.MAX_BYTES));
    }
    return signed;
  }

  /**
   * Checks the certificate and every signature.
   *
   * @throws IllegalArgumentException if one is wrong
   */
  public Verified verified(FleetTrust trust) {
    try {
      NodeId node = trust.nodeOf(certificate);
      List<Checkpoint> checkpoints = signed.stream().map(Checkpoint::read).toList();
      if (!checkpoints.stream().map(Checkpoint::node).allMatch(node::equals)) {
        throw new IllegalArgumentException(
            "a checkpoint of node %s is signed by another key".formatted(node.shortForm()));
      }
      return new Verified(node, alarm, checkpoints);
    } catch (CertificateException | CborException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Checkpoints that a node of the fleet has signed. */
  public record Verified(NodeId node, String alarm, List<Checkpoint> checkpoints) {}
}
