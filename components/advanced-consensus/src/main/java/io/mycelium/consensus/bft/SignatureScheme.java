package io.mycelium.consensus.bft;

/** The signature algorithm. Signing is deterministic. */
interface SignatureScheme {
  int KEY_LENGTH = 32;
  int SIGNATURE_LENGTH = 64;

  Bytes publicKey(Bytes secret);

  Bytes sign(Bytes secret, Bytes message);

  boolean verify(Bytes key, Bytes message, Bytes signature);
}
