package io.mycelium.audit.proof;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.Ed25519;
import io.mycelium.distribution.trust.KeyId;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/**
 * An authority of a fleet, with the proof that it belongs to the fleet's root. Without that, anyone
 * could name a root of their own, and let it declare a successor of any authority.
 *
 * @param voucher the authority's own certificate, or that of a member which it has admitted
 * @param signature by the voucher's key, of the id of the first root key
 */
public record AuthorityLink(X509Certificate authority, X509Certificate voucher, byte[] signature) {
  private static final int FIELDS = 3;
  private static final int MAX_BYTES = 16 << 10;

  /** The link that the owner of the voucher signs. */
  public static AuthorityLink of(
      X509Certificate authority, X509Certificate voucher, PrivateKey key, KeyId root) {
    return new AuthorityLink(
        authority, voucher, CardSigner.of(voucher.getPublicKey(), key).sign(statement(root)));
  }

  private static byte[] statement(KeyId root) {
    return ("mycelium/root/1\n" + root.hex()).getBytes(StandardCharsets.UTF_8);
  }

  boolean proves(String fleet, KeyId root) {
    try {
      PublicKey key =
          voucher.equals(authority)
              ? authority.getPublicKey()
              : new NodeCertificates(fleet, authority)
                  .keyOf(NodeCertificates.encoded(voucher), voucher.getNotBefore().toInstant());
      return Ed25519.verifies(key.getEncoded(), statement(root), signature);
    } catch (CertificateException e) {
      return false;
    }
  }

  byte[] encoded() {
    return new CborWriter()
        .array(FIELDS)
        .bytes(NodeCertificates.encoded(authority))
        .bytes(NodeCertificates.encoded(voucher))
        .bytes(signature)
        .toBytes();
  }

  static AuthorityLink decode(byte[] encoded) {
    CborReader in = new CborReader(encoded, MAX_BYTES);
    var _ = in.array(FIELDS);
    try {
      AuthorityLink read =
          new AuthorityLink(
              NodeCertificates.decoded(in.bytes(MAX_BYTES)),
              NodeCertificates.decoded(in.bytes(MAX_BYTES)),
              in.bytes(MAX_BYTES));
      in.end();
      return read;
    } catch (CertificateException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
