package io.mycelium.consensus.bft;

import java.util.LinkedHashSet;
import java.util.List;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Ed25519 from Bouncy Castle. It remembers valid signatures, since each is seen several times. */
final class Ed25519Scheme implements SignatureScheme {
  private static final int MAX_REMEMBERED = 4096;

  private final LinkedHashSet<List<Bytes>> valid = new LinkedHashSet<>();

  @Override
  public Bytes publicKey(Bytes secret) {
    byte[] key = new byte[KEY_LENGTH];
    Ed25519.generatePublicKey(secret.array(), 0, key, 0);
    return new Bytes(key);
  }

  @Override
  public Bytes sign(Bytes secret, Bytes message) {
    Bytes key = publicKey(secret);
    byte[] signature = new byte[SIGNATURE_LENGTH];
    Ed25519.sign(
        secret.array(), 0, key.array(), 0, message.array(), 0, message.length(), signature, 0);
    remember(List.of(key, message, new Bytes(signature)));
    return new Bytes(signature);
  }

  @Override
  public boolean verify(Bytes key, Bytes message, Bytes signature) {
    List<Bytes> claim = List.of(key, message, signature);
    if (isRemembered(claim)) {
      return true;
    }
    boolean isValid =
        Ed25519.verify(signature.array(), 0, key.array(), 0, message.array(), 0, message.length());
    if (isValid) {
      remember(claim);
    }
    return isValid;
  }

  private synchronized boolean isRemembered(List<Bytes> claim) {
    return valid.contains(claim);
  }

  private synchronized void remember(List<Bytes> claim) {
    if (valid.add(claim) && valid.size() > MAX_REMEMBERED) {
      valid.removeFirst();
    }
  }
}
