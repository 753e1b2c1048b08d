package io.mycelium.security.certificate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.support.Fields;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.CertPathValidator;
import java.security.cert.CertStore;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The JDK's PKIX validator judges what BouncyCastle has issued. */
final class CertificateManagerTest {

  private static final CertificateManager.Caller ADMIN = new CertificateManager.Caller("ada", true);
  private static final CertificateManager.Caller SHOP =
      new CertificateManager.Caller("shop", false);

  private final Store store = new Store();
  private final Log log = new Log();
  private byte[] secret = "s".repeat(32).getBytes(UTF_8);
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final CertificateManager manager = node();

  private CertificateManager node() {
    return new CertificateManager(
        store, log, _ -> Optional.of(secret), () -> now, new SecureRandom());
  }

  @BeforeEach
  void init() throws Exception {
    manager.init(input("secret", "s"), ADMIN);
  }

  @Test
  void issue_takesOnlyTheKeyFromTheRequest_andExpires() throws Exception {
    String chain = issue("Web.Shop", request(ec()), ADMIN);

    validate(chain);
    X509Certificate leaf = certificates(chain).getFirst();
    assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=web.shop");
    assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
    assertThat(leaf.getSubjectAlternativeNames().toString())
        .isEqualTo("[[6, spiffe://workloads.internal/web.shop], [2, web.shop.workloads.internal]]");
    now = now.plus(Duration.ofHours(25));
    assertThatThrownBy(() -> validate(chain)).hasMessageContaining("validity check failed");
    assertThatThrownBy(() -> manager.renew(input("certificate", chain), ADMIN))
        .hasMessageContaining("has expired");
  }

  @Test
  void revoke_onAnotherNode_coversRenewals_butNoOtherKey() throws Exception {
    String request = request(ec());
    String first = issue("web", request, ADMIN);
    String other = issue("web", request(ec()), ADMIN);
    now = now.plus(Duration.ofHours(12));
    String renewed = pem(manager.renew(input("certificate", first), ADMIN));
    assertThat(certificates(renewed).getFirst().getNotAfter()).isEqualTo(now.plusSeconds(86_400));

    node().revoke(input("certificate", first), ADMIN);

    validate(other);
    for (String chain : List.of(first, renewed)) {
      assertThatThrownBy(() -> validate(chain)).hasMessageContaining("has been revoked");
      assertThatThrownBy(() -> manager.renew(input("certificate", chain), ADMIN))
          .hasMessageContaining("this key is revoked");
    }
    assertThatThrownBy(() -> issue("db", request, ADMIN)).hasMessageContaining("key is revoked");
  }

  @Test
  void names_needAGrant() throws Exception {
    String request = request(ec());
    String foreign = issue("db", request(ec()), ADMIN);
    manager.grant(Fields.of(Map.of("token", "shop", "names", List.of("*.shop"))), ADMIN);

    validate(issue("web.shop", request, SHOP));
    for (String name : List.of("shop", "workshop", "web.shop.db")) {
      assertThatThrownBy(() -> issue(name, request, SHOP)).hasMessageContaining("has no grant");
    }
    assertThatThrownBy(() -> issue("*.shop", request, SHOP)).hasMessageContaining("is not 1 to 64");
    assertThatThrownBy(() -> manager.renew(input("certificate", foreign), SHOP))
        .hasMessageContaining("has no grant");
    assertThatThrownBy(() -> manager.revoke(input("certificate", foreign), SHOP))
        .hasMessageContaining("has no grant");
    manager.grant(Fields.of(Map.of("token", "shop", "names", List.of())), ADMIN);
    assertThatThrownBy(() -> issue("web.shop", request, SHOP)).hasMessageContaining("has no grant");
  }

  @Test
  void issue_malformedRequest_changesNothing() throws Exception {
    KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
    rsa.initialize(1024);
    int records = log.entries.size();

    Map.of(
            "hello",
            "no complete block",
            "x".repeat(20_000),
            "the limit is 16384",
            Pem.write("CERTIFICATE REQUEST", new byte[] {0x30, 0}),
            "not PKCS #10",
            request(new KeyPair(ec().getPublic(), ec().getPrivate())),
            "no valid signature",
            request(rsa.generateKeyPair()),
            "it has 1024")
        .forEach(
            (request, message) ->
                assertThatThrownBy(() -> issue("web", request, ADMIN))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(message));
    Fields tooLong =
        Fields.of(Map.of("name", "web", "request", request(ec()), "seconds", 604_801L));
    assertThatThrownBy(() -> manager.issue(tooLong, ADMIN)).hasMessageContaining("limit is 7 days");
    assertThat(log.entries).hasSize(records);
  }

  @Test
  void intermediate_cannotCertifyOutsideItsDomain() throws Exception {
    Authority authority = new CertificateStore(store, log).authority().orElseThrow();
    var key = SubjectPublicKeyInfo.getInstance(ec().getPublic().getEncoded());
    var outside = new Issuer.Workload("example.com", "www", key, Duration.ofHours(1));
    byte[] leaf =
        authority
            .issuer(_ -> Optional.of(secret))
            .issue(outside, now, authority.expires(), new SecureRandom())
            .getEncoded();

    assertThatThrownBy(() -> validate(Pem.write("CERTIFICATE", leaf) + authority.intermediate()))
        .hasMessageContaining("name constraints check failed");
  }

  @Test
  void authority_isKept_andItsKeyNeedsTheSecret() throws Exception {
    assertThatThrownBy(() -> manager.init(input("secret", "s"), ADMIN))
        .hasMessageContaining("has an authority already");
    Authority authority = new CertificateStore(store, log).authority().orElseThrow();
    byte[] key = authority.issuer(_ -> Optional.of(secret)).key().getEncoded();
    assertThat(new String(authority.encode(), UTF_8))
        .doesNotContain(Base64.getEncoder().encodeToString(key));

    secret = "t".repeat(32).getBytes(UTF_8);

    assertThatThrownBy(manager::crl).hasMessageContainingAll("secret 's'", "has changed");
  }

  @Test
  void list_afterARestart_skipsOnlyExpiredRecords() throws Exception {
    issue("old", request(ec()), ADMIN);
    now = now.plus(Duration.ofDays(9));
    issue("new", request(ec()), ADMIN);
    node().list();
    log.lowestRead = Long.MAX_VALUE;

    assertThat(node().list().toString()).contains("workload=new").doesNotContain("workload=old");
    assertThat(log.lowestRead).isEqualTo(2);
  }

  private String issue(String name, String request, CertificateManager.Caller who)
      throws Exception {
    return pem(manager.issue(Fields.of(Map.of("name", name, "request", request)), who));
  }

  private void validate(String chain) throws Exception {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    X509Certificate root = certificates(pem(manager.root())).getFirst();
    PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
    parameters.setDate(Date.from(now));
    var crls = factory.generateCRLs(new ByteArrayInputStream(pem(manager.crl()).getBytes(UTF_8)));
    parameters.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(crls)));
    CertPathValidator.getInstance("PKIX")
        .validate(factory.generateCertPath(certificates(chain)), parameters);
  }

  private static List<X509Certificate> certificates(String pem) throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8)))
        .stream()
        .map(X509Certificate.class::cast)
        .toList();
  }

  private static String pem(Map<String, Object> resource) {
    return String.valueOf(((Map<?, ?>) resource.getOrDefault("facts", Map.of())).get("pem"));
  }

  private static Fields input(String field, String value) {
    return Fields.of(Map.of(field, value));
  }

  private static KeyPair ec() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private static String request(KeyPair keys) throws Exception {
    String algorithm = keys.getPublic().getAlgorithm().equals("EC") ? "ECDSA" : "RSA";
    return Pem.write(
        "CERTIFICATE REQUEST",
        new JcaPKCS10CertificationRequestBuilder(new X500Name("CN=ignored"), keys.getPublic())
            .build(new JcaContentSignerBuilder("SHA256with" + algorithm).build(keys.getPrivate()))
            .getEncoded());
  }

  /** Its records have the test's time, which the harness can't give. */
  private final class Log implements Audit {
    final List<Audit.Entry> entries = new ArrayList<>();
    long lowestRead;

    @Override
    public long append(String type, int version, byte[] event) {
      long number = entries.size() + 1L;
      NodeId node = new NodeId("0".repeat(64));
      entries.add(
          new Audit.Entry(number, new ComponentId("c"), node, number, now, type, version, event));
      return number;
    }

    @Override
    public List<Audit.Entry> read(long after) {
      lowestRead = Math.min(lowestRead, after);
      return entries.stream().skip(after).limit(2).toList();
    }
  }

  private static final class Store implements KeyValueStore {
    private final Map<String, KeyValueStore.Entry> entries = new TreeMap<>();

    @Override
    public Optional<KeyValueStore.Entry> get(String key) {
      return Optional.ofNullable(entries.get(key));
    }

    @Override
    public List<KeyValueStore.Entry> list(String prefix) {
      return entries.values().stream().filter(each -> each.key().startsWith(prefix)).toList();
    }

    @Override
    public WriteResult put(String key, byte[] value, long expectedVersion) {
      long version = get(key).map(KeyValueStore.Entry::version).orElse(0L);
      if (version != expectedVersion) {
        return new WriteResult.Conflict(version);
      }
      entries.put(key, new KeyValueStore.Entry(key, value, version + 1, false));
      return new WriteResult.Written(version + 1);
    }

    @Override
    public WriteResult delete(String key, long expectedVersion) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Registration watch(String prefix, Consumer<KeyValueStore.Entry> listener) {
      throw new UnsupportedOperationException();
    }
  }
}
