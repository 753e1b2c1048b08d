package io.mycelium.security.certificate;

import io.mycelium.api.Secrets;
import io.mycelium.api.json.Json;
import io.mycelium.security.request.Digests;
import io.mycelium.security.request.RefusedException;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.cert.X509CertificateHolder;

/**
 * The authority as it is stored. The store is part of the event log, so the intermediate's key is
 * wrapped (RFC 5649) under a secret.
 *
 * @param secret the name of that secret
 */
record Authority(
    String domain,
    String root,
    String rootCrl,
    String intermediate,
    String secret,
    String wrappedKey) {

  private static final int MIN_SECRET_BYTES = 32;

  static Authority create(
      String domain, String secret, Secrets secrets, Instant now, SecureRandom random)
      throws GeneralSecurityException, IOException {
    Cipher wrapping = cipher(Cipher.ENCRYPT_MODE, secrets, secret);
    Issuer.Created created = Issuer.create(domain, now, random);
    return new Authority(
        domain,
        Pem.write("CERTIFICATE", created.root().getEncoded()),
        created.rootCrl(),
        Pem.write("CERTIFICATE", created.intermediate().getEncoded()),
        secret,
        Base64.getEncoder().encodeToString(wrapping.doFinal(created.key().getEncoded())));
  }

  static Authority decode(byte[] stored) {
    Fields fields = Fields.of(stored);
    return new Authority(
        fields.text("domain"),
        fields.text("root"),
        fields.text("rootCrl"),
        fields.text("intermediate"),
        fields.text("secret"),
        fields.text("wrappedKey"));
  }

  byte[] encode() {
    return Json.bytes(
        Map.of(
            "domain", domain,
            "root", root,
            "rootCrl", rootCrl,
            "intermediate", intermediate,
            "secret", secret,
            "wrappedKey", wrappedKey));
  }

  /** Tells this authority from one that it has replaced. */
  String id() {
    return Pem.certificate(intermediate).getSerialNumber().toString(16);
  }

  Instant expires() {
    return Pem.certificate(intermediate).getNotAfter().toInstant();
  }

  Issuer issuer(Secrets secrets) throws GeneralSecurityException {
    Cipher unwrapping = cipher(Cipher.DECRYPT_MODE, secrets, secret);
    byte[] key;
    try {
      key = unwrapping.doFinal(Base64.getDecoder().decode(wrappedKey));
    } catch (GeneralSecurityException e) {
      throw unusable(secret, "has changed");
    }
    X509CertificateHolder own = Pem.certificate(intermediate);
    return new Issuer(
        own.getSubject(),
        own.getSubjectPublicKeyInfo(),
        KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)));
  }

  private static Cipher cipher(int mode, Secrets secrets, String name)
      throws GeneralSecurityException {
    byte[] secret =
        secrets
            .read(name)
            .filter(value -> value.length >= MIN_SECRET_BYTES)
            .orElseThrow(
                () -> unusable(name, "is missing or shorter than " + MIN_SECRET_BYTES + " bytes"));
    Cipher cipher = Cipher.getInstance("AES/KWP/NoPadding");
    cipher.init(mode, new SecretKeySpec(Digests.sha256(secret), "AES"));
    return cipher;
  }

  private static RefusedException unusable(String secret, String why) {
    return RefusedException.conflict(
        ("secret '%s', which protects the authority's key, %s; make a new authority with"
                + " 'mycelium certificate init --replace'")
            .formatted(secret, why));
  }
}
