package io.mycelium.machine.join;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.journal.CassandraSetup;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.persistence.SharedRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's side of joining and renewal. Refusals are {@link ApiException}s. */
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
  private static final int MAX_NONCE_LENGTH = 64;

  private final FleetDirectory fleet;
  private final NodeAddress address;
  private final Roster roster;
  private final JoinTokens tokens;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final RateLimit failures;
  private final RateLimit requests;
  private volatile List<JoinTokens.Entry> lastRead = List.of();

  /** Admits on behalf of the node at this address. */
  public Admission(
      FleetDirectory fleet,
      NodeAddress address,
      SharedRecords store,
      Roster roster,
      InstantSource clock) {
    this.fleet = fleet;
    this.address = address;
    this.roster = roster;
    this.tokens = new JoinTokens(store, clock);
    this.clock = clock;
    LongSupplier nanos = System::nanoTime;
    this.failures = new RateLimit(10, Duration.ofSeconds(3), nanos);
    this.requests = new RateLimit(100, Duration.ofMillis(100), nanos);
  }

  public JoinTokens tokens() {
    return tokens;
  }

  /** A new join token of this fleet, not stored yet. */
  public JoinToken newToken() throws IOException {
    return JoinToken.generate(
        AuthorityPin.digestOf(IdentityFiles.loadAuthorityCertificate(fleet.authority())), random);
  }

  /** Checks a request and changes nothing. */
  public JoinMessages.Checked check(JoinMessages.Request request) {
    PublicKey key = applicant(request);
    String node = NodeIdentity.nodeIdOf(key);
    var _ = token(request.secret(), node);
    List<FleetMember> members = roster.all();
    if (!IdentityFiles.hasAuthority(fleet.authority())) {
      return new JoinMessages.Checked(authorities(members), List.of(), List.of());
    }
    var _ = Roster.nameFor(members, request.name(), node);
    requireReachable(request);
    String own = NodeAddress.bracketed(address.ip());
    return new JoinMessages.Checked(
        List.of(),
        CassandraSetup.current(fleet.root()).orElseThrow().address().contactPoints(),
        List.of(own + ":" + address.clusterPort(), own + ":" + address.dataPort()));
  }

  /** Uses the token, reserves the name and issues the certificate. */
  public JoinMessages.Grant admit(JoinMessages.Request request) throws IOException {
    PublicKey key = applicant(request);
    String node = NodeIdentity.nodeIdOf(key);
    JoinTokens.Entry token = token(request.secret(), node);
    // Whatever can fail comes before the first change.
    FleetAuthority authority = authority();
    X509Certificate certificate =
        authority.admit(key, Machine.host(request.host()), clock.instant(), random);
    FleetSettings settings = FleetSettings.of(fleet.root());
    byte[] endorsement =
        Files.exists(fleet.endorsement()) ? Files.readAllBytes(fleet.endorsement()) : new byte[0];
    Map<String, String> revoked = RevokedNodes.reasons(fleet.revoked());
    String name = reserve(request, node);
    LOG.info(
        "admitted {} as node {} at {}, with join token {}{}",
        name,
        node,
        Machine.host(request.host()),
        token.id(),
        token.authority() ? " and the authority's key" : "");
    return new JoinMessages.Grant(
        fleet.fleet(),
        name,
        token.zone(),
        NodeCertificates.encoded(certificate),
        NodeCertificates.encoded(authority.certificate()),
        token.authority() ? authority.key().getEncoded() : new byte[0],
        fleet.rootPublicKey().encoded(),
        endorsement,
        revoked,
        settings);
  }

  private String reserve(JoinMessages.Request request, String node) {
    var _ = Roster.nameFor(roster.all(), request.name(), node);
    tokens.use(request.secret(), node);
    try {
      return roster.reserve(request.name(), node);
    } catch (ApiException taken) {
      tokens.giveBack(request.secret(), node);
      throw taken;
    }
  }

  /** Issues a new certificate for the key of a member, even if its last one has expired. */
  public JoinMessages.Renewed renew(JoinMessages.Renewal renewal) throws IOException {
    JoinRules.requireClock(renewal.timeMs(), clock.instant());
    FleetAuthority authority = authority();
    PublicKey key;
    try {
      Instant issued = NodeCertificates.decoded(renewal.certificate()).getNotBefore().toInstant();
      key =
          new NodeCertificates(fleet.fleet(), authority.certificate())
              .keyOf(renewal.certificate(), issued);
    } catch (CertificateException e) {
      throw new ApiException(
          ApiError.FORBIDDEN, "the certificate is not one of this fleet: " + e.getMessage());
    }
    String statement =
        JoinMessages.renewalStatement(fleet.fleet(), renewal.host(), renewal.timeMs());
    String node = NodeIdentity.nodeIdOf(signer(key.getEncoded(), statement, renewal.signature()));
    requireCapacity(requests);
    if (roster.all().stream().noneMatch(member -> member.id().equals(node) && !member.removed())) {
      throw new ApiException(
          ApiError.FORBIDDEN, "node %s is not a member of the fleet".formatted(node));
    }
    return new JoinMessages.Renewed(
        NodeCertificates.encoded(
            authority.admit(key, Machine.host(renewal.host()), clock.instant(), random)));
  }

  private PublicKey applicant(JoinMessages.Request request) {
    JoinRules.requireClock(request.timeMs(), clock.instant());
    return signer(
        request.publicKey(), JoinMessages.joinStatement(request.secret()), request.signature());
  }

  private static PublicKey signer(byte[] key, String statement, byte[] signature) {
    return JoinMessages.signer(key, statement, signature)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.FORBIDDEN, "the request is not signed by its Ed25519 key"));
  }

  /**
   * Beyond the limit of failures the store is spared, but a token that was seen before still works.
   */
  private JoinTokens.Entry token(String secret, String node) {
    if (failures.isOpen()) {
      lastRead = tokens.all();
    }
    JoinTokens.Entry token;
    try {
      token = JoinTokens.usable(lastRead, secret, node, clock.instant());
    } catch (ApiException refused) {
      requireCapacity(failures);
      LOG.warn("refused a machine: {}", refused.getMessage());
      throw refused;
    }
    requireCapacity(requests);
    return token;
  }

  private static void requireCapacity(RateLimit limit) {
    if (!limit.tryAcquire()) {
      throw new ApiException(
          ApiError.OVERLOADED, "too many attempts to join; check the token, and try again in 3 s");
    }
  }

  private void requireReachable(JoinMessages.Request request) {
    if (request.ports().size() != address.ports().size()
        || request.nonce().isEmpty()
        || request.nonce().length() > MAX_NONCE_LENGTH) {
      throw new ApiException(
          ApiError.INVALID,
          "send three ports, and a nonce of 1 to %d characters".formatted(MAX_NONCE_LENGTH));
    }
    String ip = Machine.host(request.ip());
    JoinRules.requireSameScope(InetAddress.ofLiteral(ip), InetAddress.ofLiteral(address.ip()));
    requireResolves(Machine.host(request.host()), InetAddress.ofLiteral(ip));
    for (int port : request.ports()) {
      Optional<String> failure = PortProbe.failure(ip, port, request.nonce());
      if (failure.isPresent()) {
        throw new ApiException(
            ApiError.CONFLICT,
            "the fleet can't reach this machine at %s:%d (%s); correct --advertise and --bind, or open the ports %s in the firewall"
                .formatted(NodeAddress.bracketed(ip), port, failure.get(), request.ports()));
      }
    }
  }

  private static void requireResolves(String host, InetAddress ip) {
    List<InetAddress> found;
    try {
      found = List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      found = List.of();
    }
    JoinRules.requireAmong(host, ip, found);
  }

  private FleetAuthority authority() throws IOException {
    if (!IdentityFiles.hasAuthority(fleet.authority())) {
      throw new ApiException(
          ApiError.UNAVAILABLE, "this machine does not have the authority's key; ask one that has");
    }
    return IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority());
  }

  /** The URLs of the members that can admit and renew; refuses if there is none. */
  static List<String> authorities(List<FleetMember> members) {
    List<String> urls =
        members.stream()
            .filter(each -> each.authority() && !each.removed())
            .map(FleetMember::api)
            .toList();
    if (urls.isEmpty()) {
      throw new ApiException(
          ApiError.UNAVAILABLE,
          "no machine of the fleet has the authority's key; copy authority/authority.key from a backup into the directory of one");
    }
    return urls;
  }
}
