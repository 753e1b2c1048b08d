package io.mycelium.security.certificate;

import io.mycelium.api.Audit;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Secrets;
import io.mycelium.security.request.Digests;
import io.mycelium.security.request.RefusedException;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;

/** Issues, renews and revokes the certificates of workloads. Answers are resources of the API. */
public final class CertificateManager {

  static final Duration MAX_LIFETIME = Duration.ofDays(7);

  private static final Duration DEFAULT_LIFETIME = Duration.ofDays(1);
  private static final Duration CRL_LIFETIME = Duration.ofDays(1);
  private static final String DEFAULT_DOMAIN = "workloads.internal";

  private final CertificateStore store;
  private final Secrets secrets;
  private final InstantSource clock;
  private final SecureRandom random;

  /** Who asks: the name of an API token, and whether it has the role admin. */
  public record Caller(String token, boolean admin) {}

  /** A manager over the component's facilities. */
  public CertificateManager(
      KeyValueStore store, Audit audit, Secrets secrets, InstantSource clock, SecureRandom random) {
    this.store = new CertificateStore(store, audit);
    this.secrets = secrets;
    this.clock = clock;
    this.random = random;
  }

  /** Creates the authority, with its key wrapped under the named {@code secret}. */
  public Map<String, Object> init(Fields input, Caller who)
      throws GeneralSecurityException, IOException {
    input.only("domain", "secret", "replace");
    String domain = Names.checked("domain", input.text("domain", DEFAULT_DOMAIN));
    Authority authority =
        Authority.create(domain, input.text("secret"), secrets, clock.instant(), random);
    if (!store.create(authority, input.flag("replace"))) {
      throw RefusedException.conflict(
          "the fleet has an authority already; --replace makes a new root, which every client"
              + " must then trust");
    }
    store.record(
        "certificate.authority-created",
        Map.of("authority", authority.id(), "domain", domain, "principal", who.token()));
    return shown(authority);
  }

  /** The root certificate, which clients trust. */
  public Map<String, Object> root() {
    return shown(authority());
  }

  private static Map<String, Object> shown(Authority authority) {
    return resource(
        authority.domain(),
        Map.of("expires", authority.expires().toString(), "pem", authority.root()));
  }

  /** Replaces the {@code names} for which a {@code token} may get certificates. */
  public Map<String, Object> grant(Fields input, Caller who) {
    String token = input.only("token", "names").text("token");
    if (!token.matches("[a-z][a-z0-9-]{0,63}")) {
      throw new IllegalArgumentException(
          "give the name of a token, as 'mycelium token list' shows it");
    }
    List<String> names =
        input.list("names").stream().map(each -> Names.pattern(String.valueOf(each))).toList();
    store.grant(token, names);
    store.record(
        "certificate.granted", Map.of("token", token, "names", names, "principal", who.token()));
    return resource(token, Map.of("token", token, "names", names));
  }

  /** All grants. */
  public Map<String, Object> grants() {
    return Map.of(
        "items",
        store.grants().entrySet().stream()
            .map(is -> resource(is.getKey(), Map.of("token", is.getKey(), "names", is.getValue())))
            .toList());
  }

  /** Certifies the key of a {@code request} under a {@code name}. */
  public Map<String, Object> issue(Fields input, Caller who)
      throws GeneralSecurityException, IOException {
    String name = Names.checked("name", input.only("name", "request", "seconds").text("name"));
    requireGrant(who, name);
    Duration lifetime = lifetime(input, DEFAULT_LIFETIME);
    SubjectPublicKeyInfo key = Pem.requestedKey(input.text("request"));
    Authority authority = authority();
    return sign(authority, new Issuer.Workload(authority.domain(), name, key, lifetime), who);
  }

  /** Certifies the name and key of a valid {@code certificate} again. */
  public Map<String, Object> renew(Fields input, Caller who)
      throws GeneralSecurityException, IOException {
    X509CertificateHolder old =
        Pem.certificate(input.only("certificate", "seconds").text("certificate"));
    Authority authority = authority();
    Issued known = find(authority, old.getSerialNumber().toString(16));
    requireGrant(who, known.name());
    SubjectPublicKeyInfo key = old.getSubjectPublicKeyInfo();
    if (!digest(key).equals(known.key())) {
      throw new IllegalArgumentException("the certificate is not the one that was issued");
    }
    Duration before =
        Duration.between(old.getNotBefore().toInstant(), known.expires())
            .minus(Issuer.CLOCK_MARGIN);
    return sign(
        authority,
        new Issuer.Workload(authority.domain(), known.name(), key, lifetime(input, before)),
        who);
  }

  private static Duration lifetime(Fields input, Duration otherwise) {
    long seconds = input.number("seconds", otherwise.toSeconds(), Long.MAX_VALUE);
    if (seconds > MAX_LIFETIME.toSeconds()) {
      throw new IllegalArgumentException(
          "the lifetime is %d s, the limit is %d days; renew the certificate instead"
              .formatted(seconds, MAX_LIFETIME.toDays()));
    }
    return Duration.ofSeconds(seconds);
  }

  private Map<String, Object> sign(Authority authority, Issuer.Workload workload, Caller who)
      throws GeneralSecurityException, IOException {
    String key = digest(workload.key());
    if (store.isRevoked(key)) {
      throw RefusedException.conflict("this key is revoked; make a new key and a new request");
    }
    Instant now = clock.instant();
    if (!Pem.certificate(authority.intermediate()).isValidOn(Date.from(now))) {
      throw RefusedException.conflict(
          ("the authority is not valid at %s; correct this node's clock, or run"
                  + " 'mycelium certificate init --replace'")
              .formatted(now));
    }
    X509CertificateHolder certificate =
        authority.issuer(secrets).issue(workload, now, authority.expires(), random);
    Issued issued =
        new Issued(
            certificate.getSerialNumber().toString(16),
            workload.name(),
            certificate.getNotAfter().toInstant(),
            key,
            authority.id(),
            who.token());
    // INVARIANT: no certificate leaves before its record is stored, so each can be revoked.
    store.record(Issued.TYPE, issued.fields());
    Map<String, Object> facts = issued.fields();
    facts.put("pem", Pem.write("CERTIFICATE", certificate.getEncoded()) + authority.intermediate());
    return resource(issued.serial(), facts);
  }

  /** Revokes the key of a {@code certificate}, or of the one with a {@code serial}, for good. */
  public Map<String, Object> revoke(Fields input, Caller who) {
    String serial =
        input.only("serial", "certificate").values().containsKey("certificate")
            ? Pem.certificate(input.text("certificate")).getSerialNumber().toString(16)
            : input.text("serial").replace(":", "").toLowerCase(Locale.ROOT);
    Authority authority = authority();
    Issued named = find(authority, serial);
    requireGrant(who, named.name());
    if (!store.isRevoked(named.key())) {
      store.revoke(named.key(), clock.instant());
      store.record(
          "certificate.revoked",
          Map.of(
              "serial",
              serial,
              "workload",
              named.name(),
              "key",
              named.key(),
              "principal",
              who.token()));
    }
    List<String> serials =
        store.unexpired(authority, clock.instant()).stream()
            .filter(each -> each.key().equals(named.key()))
            .map(Issued::serial)
            .toList();
    return resource(serial, Map.of("workload", named.name(), "serials", serials));
  }

  /** The certificates that have not expired. */
  public Map<String, Object> list() {
    Map<String, Instant> revoked = store.revoked();
    Instant now = clock.instant();
    return Map.of(
        "items",
        store.unexpired(authority(), now).stream()
            .filter(each -> each.expires().isAfter(now))
            .map(
                each -> {
                  Map<String, Object> facts = each.fields();
                  facts.put("state", revoked.containsKey(each.key()) ? "revoked" : "valid");
                  return resource(each.serial(), facts);
                })
            .toList());
  }

  /** The revocation lists of the intermediate and the root; some servers need both. */
  public Map<String, Object> crl() throws GeneralSecurityException, IOException {
    Authority authority = authority();
    Instant now = clock.instant();
    Map<String, Instant> keys = store.revoked();
    Map<BigInteger, Instant> revoked = new HashMap<>();
    for (Issued each : store.unexpired(authority, now)) {
      Instant at = keys.get(each.key());
      if (at != null) {
        revoked.put(new BigInteger(each.serial(), 16), at);
      }
    }
    String own = authority.issuer(secrets).crl(revoked, now, now.plus(CRL_LIFETIME));
    return resource("crl", Map.of("revoked", revoked.size(), "pem", own + authority.rootCrl()));
  }

  private void requireGrant(Caller who, String name) {
    if (!who.admin()
        && store.grants().getOrDefault(who.token(), List.of()).stream()
            .noneMatch(pattern -> Names.matches(pattern, name))) {
      throw RefusedException.forbidden(
          ("token '%s' has no grant for the name '%s'; an admin gives one with"
                  + " 'mycelium certificate grant'")
              .formatted(who.token(), name));
    }
  }

  private Issued find(Authority authority, String serial) {
    return store.unexpired(authority, clock.instant()).stream()
        .filter(each -> each.serial().equals(serial))
        .findFirst()
        .orElseThrow(
            () ->
                RefusedException.notFound(
                    ("certificate %.40s has expired or is not of this authority;"
                            + " 'mycelium certificate list' shows the others")
                        .formatted(serial)));
  }

  private Authority authority() {
    return store
        .authority()
        .orElseThrow(
            () ->
                RefusedException.conflict(
                    "the fleet has no authority for workloads; an admin makes one with"
                        + " 'mycelium certificate init'"));
  }

  private static String digest(SubjectPublicKeyInfo key) throws IOException {
    return HexFormat.of().formatHex(Digests.sha256(key.getEncoded()));
  }

  private static Map<String, Object> resource(String name, Map<String, Object> facts) {
    return Map.of("name", name, "facts", facts);
  }
}
