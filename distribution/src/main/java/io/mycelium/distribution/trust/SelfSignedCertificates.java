package io.mycelium.distribution.trust;

import io.mycelium.distribution.Digest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** Self-signed X.509 certificates that carry an attestation of their key in an extension. */
public final class SelfSignedCertificates {
  /** Below the arc of ITU-T X.667, which needs no registration. */
  private static final String ATTESTATION = "2.25.1736204519.1";

  private static final Duration CLOCK_MARGIN = Duration.ofDays(1);

  private SelfSignedCertificates() {}

  /**
   * A certificate for a P-256 or Ed25519 key.
   *
   * @param name its common name, without characters that are special in a distinguished name
   */
  public static X509Certificate issue(
      KeyPair keys, String name, byte[] attestation, Instant now, Instant end) {
    boolean p256 = keys.getPublic().getAlgorithm().equals("EC");
    AlgorithmIdentifier algorithm =
        new AlgorithmIdentifier(
            p256 ? X9ObjectIdentifiers.ecdsa_with_SHA256 : new ASN1ObjectIdentifier("1.3.101.112"));
    byte[] key = keys.getPublic().getEncoded();
    try {
      ExtensionsGenerator extensions = new ExtensionsGenerator();
      extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      extensions.addExtension(new ASN1ObjectIdentifier(ATTESTATION), false, attestation);
      V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
      fields.setSerialNumber(new ASN1Integer(new BigInteger(1, Digest.of(key).bytes(), 0, 16)));
      fields.setIssuer(new X500Name("CN=" + name));
      fields.setSubject(new X500Name("CN=" + name));
      fields.setStartDate(new Time(Date.from(now.minus(CLOCK_MARGIN))));
      fields.setEndDate(new Time(Date.from(end)));
      fields.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(key));
      fields.setSignature(algorithm);
      fields.setExtensions(extensions.generate());
      TBSCertificate body = fields.generateTBSCertificate();
      Signature signature = Signature.getInstance(p256 ? "SHA256withECDSA" : "Ed25519");
      signature.initSign(keys.getPrivate());
      signature.update(body.getEncoded("DER"));
      ASN1Encodable[] parts = {body, algorithm, new DERBitString(signature.sign())};
      return parse(new DERSequence(parts).getEncoded("DER"));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("can't issue a certificate for " + name, e);
    }
  }

  /** Reads a certificate in DER. */
  public static X509Certificate parse(byte[] encoded) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  /** The attestation in a certificate, not verified. */
  public static byte[] attestation(X509Certificate certificate) throws CertificateException {
    byte[] extension = certificate.getExtensionValue(ATTESTATION);
    if (extension == null) {
      throw new CertificateException("no node has attested it");
    }
    return ASN1OctetString.getInstance(extension).getOctets();
  }
}
