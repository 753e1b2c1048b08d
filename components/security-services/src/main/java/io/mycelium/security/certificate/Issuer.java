package io.mycelium.security.certificate;

import static java.time.temporal.ChronoUnit.SECONDS;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Builds and signs certificates and revocation lists (RFC 5280) with one P-256 key. */
record Issuer(X500Name name, SubjectPublicKeyInfo publicKey, PrivateKey key) {

  private static final Duration AUTHORITY_LIFE = Duration.ofDays(3650);

  /** Validity starts this early, for machines whose clocks are behind. */
  static final Duration CLOCK_MARGIN = Duration.ofMinutes(5);

  private static final int SERIAL_BITS = 120;
  private static final int SIGNS = KeyUsage.keyCertSign | KeyUsage.cRLSign;

  /** A new authority. The root's key is gone, so nothing can sign outside the domain. */
  record Created(
      X509CertificateHolder root,
      String rootCrl,
      X509CertificateHolder intermediate,
      PrivateKey key) {}

  static Created create(String domain, Instant now, SecureRandom random)
      throws GeneralSecurityException, IOException {
    // The suffix tells the authorities of several fleets apart in one trust store.
    String suffix = Long.toHexString(random.nextLong());
    Issuer root = generate("mycelium workload root " + suffix, random);
    Issuer intermediate = generate("mycelium workload issuer " + suffix, random);
    Instant end = now.plus(AUTHORITY_LIFE);
    X509v3CertificateBuilder top =
        root.builder(root.name, root.publicKey, now, end, random)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(1))
            .addExtension(Extension.keyUsage, true, new KeyUsage(SIGNS));
    X509v3CertificateBuilder middle =
        root.builder(intermediate.name, intermediate.publicKey, now, end, random)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(Extension.keyUsage, true, new KeyUsage(SIGNS))
            .addExtension(Extension.nameConstraints, true, within(domain));
    return new Created(
        top.build(root.signer()),
        root.crl(Map.of(), now, end),
        middle.build(root.signer()),
        intermediate.key);
  }

  private static Issuer generate(String commonName, SecureRandom random)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    KeyPair pair = generator.generateKeyPair();
    return new Issuer(
        new X500Name("CN=" + commonName),
        SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()),
        pair.getPrivate());
  }

  private static NameConstraints within(String domain) {
    GeneralSubtree[] permitted = {
      new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain)),
      new GeneralSubtree(new GeneralName(GeneralName.uniformResourceIdentifier, domain))
    };
    // An address and a mask of zeros: all of IPv4, and all of IPv6.
    GeneralSubtree[] excluded = {
      new GeneralSubtree(new GeneralName(GeneralName.iPAddress, new DEROctetString(new byte[8]))),
      new GeneralSubtree(new GeneralName(GeneralName.iPAddress, new DEROctetString(new byte[32])))
    };
    return new NameConstraints(permitted, excluded);
  }

  /** What a workload's certificate says. */
  record Workload(String domain, String name, SubjectPublicKeyInfo key, Duration lifetime) {}

  X509CertificateHolder issue(Workload workload, Instant now, Instant latest, SecureRandom random)
      throws GeneralSecurityException, IOException {
    GeneralName[] names = {
      new GeneralName(
          GeneralName.uniformResourceIdentifier,
          "spiffe://%s/%s".formatted(workload.domain(), workload.name())),
      new GeneralName(GeneralName.dNSName, workload.name() + "." + workload.domain())
    };
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    Instant end = Collections.min(List.of(now.plus(workload.lifetime()), latest));
    return builder(new X500Name("CN=" + workload.name()), workload.key(), now, end, random)
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
        .build(signer());
  }

  /** A revocation list in PEM. Its number is its time, so it grows on whichever node signs it. */
  String crl(Map<BigInteger, Instant> revoked, Instant now, Instant nextUpdate)
      throws GeneralSecurityException, IOException {
    X509v2CRLBuilder list =
        new X509v2CRLBuilder(name, date(now.minus(CLOCK_MARGIN)))
            .setNextUpdate(date(nextUpdate))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new BcX509ExtensionUtils().createAuthorityKeyIdentifier(publicKey))
            .addExtension(
                Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(now.toEpochMilli())));
    revoked.forEach(
        (serial, at) ->
            list.addCRLEntry(serial, date(at.minus(CLOCK_MARGIN)), CRLReason.unspecified));
    return Pem.write("X509 CRL", list.build(signer()).getEncoded());
  }

  private X509v3CertificateBuilder builder(
      X500Name subject,
      SubjectPublicKeyInfo subjectKey,
      Instant now,
      Instant end,
      SecureRandom random)
      throws IOException {
    BcX509ExtensionUtils ids = new BcX509ExtensionUtils();
    BigInteger serial = new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS + 4);
    return new X509v3CertificateBuilder(
            name, serial, date(now.minus(CLOCK_MARGIN)), date(end), subject, subjectKey)
        .addExtension(
            Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(subjectKey))
        .addExtension(
            Extension.authorityKeyIdentifier, false, ids.createAuthorityKeyIdentifier(publicKey));
  }

  private static Date date(Instant time) {
    return Date.from(time.truncatedTo(SECONDS));
  }

  private ContentSigner signer() throws GeneralSecurityException {
    try {
      return new JcaContentSignerBuilder("SHA256withECDSA").build(key);
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  @Override
  public String toString() {
    return name.toString();
  }
}
