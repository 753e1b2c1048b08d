package io.mycelium.runtime.port;

import java.util.List;

/** Signatures and certificates of one component on one node. Keys and certificates are in DER. */
public interface IdentityPort {
  /** A private key in PKCS #8 form, and its certificate. */
  record Issued(byte[] key, byte[] certificate) {}

  /** The node's certificate chain. */
  List<byte[]> certificates();

  /** Signs in the component's name. */
  byte[] sign(byte[] bytes);

  /** Whether this component on that node has signed the bytes. */
  boolean verify(String node, byte[] bytes, byte[] signature);

  /** Makes new TLS credentials. */
  Issued issue();

  /** The node that issued a certificate to this component; refuses any other certificate. */
  String nodeOf(byte[] certificate);
}
