package io.mycelium.security.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;

/** Reads and writes PEM (RFC 7468). No error repeats the input, which could hold a private key. */
final class Pem {

  private static final int MAX_LENGTH = 16 * 1024;
  private static final int MIN_RSA_BITS = 2048;
  private static final int MAX_RSA_BITS = 8192;
  private static final String REMEDY = "; make one with 'openssl req -new -key KEY -subj /CN=NAME'";

  private Pem() {}

  static String write(String label, byte[] der) {
    String body = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  /** The first certificate of a text. */
  static X509CertificateHolder certificate(String text) {
    byte[] der = read(text, "CERTIFICATE", "");
    try {
      return new X509CertificateHolder(der);
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("the certificate is not valid X.509", e);
    }
  }

  /** The key of a PKCS #10 request that is signed by it. The rest of the request is ignored. */
  static SubjectPublicKeyInfo requestedKey(String text) {
    byte[] der = read(text, "CERTIFICATE REQUEST", REMEDY);
    PKCS10CertificationRequest request;
    try {
      request = new PKCS10CertificationRequest(der);
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("the certificate request is not PKCS #10" + REMEDY, e);
    }
    PublicKey key = accepted(request.getSubjectPublicKeyInfo());
    String unsigned = "the certificate request has no valid signature by its own key" + REMEDY;
    boolean signed;
    try {
      signed = request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key));
    } catch (OperatorCreationException | PKCSException | RuntimeException e) {
      throw new IllegalArgumentException(unsigned, e);
    }
    if (!signed) {
      throw new IllegalArgumentException(unsigned);
    }
    return SubjectPublicKeyInfo.getInstance(key.getEncoded());
  }

  private static PublicKey accepted(SubjectPublicKeyInfo info) {
    String unsupported =
        "the request's key must be P-256, P-384, Ed25519, or RSA with %d to %d bits"
            .formatted(MIN_RSA_BITS, MAX_RSA_BITS);
    try {
      PublicKey key =
          KeyFactory.getInstance(kind(info.getAlgorithm()))
              .generatePublic(new X509EncodedKeySpec(info.getEncoded()));
      int bits = key instanceof RSAPublicKey rsa ? rsa.getModulus().bitLength() : MIN_RSA_BITS;
      if (bits < MIN_RSA_BITS || bits > MAX_RSA_BITS) {
        throw new IllegalArgumentException("%s; it has %d".formatted(unsupported, bits));
      }
      return key;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(unsupported, e);
    }
  }

  private static String kind(AlgorithmIdentifier algorithm) throws GeneralSecurityException {
    if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)) {
      return "RSA";
    }
    if (algorithm.getAlgorithm().equals(EdECObjectIdentifiers.id_Ed25519)) {
      return "Ed25519";
    }
    Set<AlgorithmIdentifier> curves =
        Set.of(
            new AlgorithmIdentifier(
                X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp256r1),
            new AlgorithmIdentifier(
                X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp384r1));
    if (curves.contains(algorithm)) {
      return "EC";
    }
    throw new GeneralSecurityException("algorithm " + algorithm.getAlgorithm());
  }

  private static byte[] read(String text, String label, String remedy) {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "the PEM text has %d characters, the limit is %d".formatted(text.length(), MAX_LENGTH));
    }
    Matcher block =
        Pattern.compile("-----BEGIN (?:NEW )?" + label + "-----([^-]*)-----END ").matcher(text);
    if (!block.find()) {
      throw new IllegalArgumentException(
          "the text has no complete block 'BEGIN %s'%s".formatted(label, remedy));
    }
    try {
      return Base64.getDecoder().decode(block.group(1).replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the block '%s' is not Base64%s".formatted(label, remedy));
    }
  }
}
