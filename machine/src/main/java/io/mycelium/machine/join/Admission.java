package io.mycelium.machine.join;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.StoreKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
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
  private final RestoreHold hold;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final RateLimit failures;
  private final RateLimit requests;
  private final RateLimit workers;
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
    this.hold = new RestoreHold(store);
    this.clock = clock;
    LongSupplier nanos = System::nanoTime;
    this.failures = new RateLimit(10, Duration.ofSeconds(3), nanos);
    this.requests = new RateLimit(100, Duration.ofMillis(100), nanos);
    // The machines of one token may come at once, and each asks at least twice.
    this.workers = new RateLimit(4 * JoinTokens.MAX_USES, Duration.ofMillis(10), nanos);
  }

  public JoinTokens tokens() {
    return tokens;
  }

  /** Stores a token with which this worker can become a member, for {@link #withdraw} to delete. */
  public JoinToken invite(String worker, Duration ttl) throws IOException {
    JoinToken token = newToken();
    var _ = tokens.createFor(token.secret(), worker, ttl);
    return token;
  }

  /** Deletes the token of an invitation. */
  public void withdraw(JoinToken token) {
    var _ = tokens.revoke(JoinTokens.idOf(token.secret()));
  }

  /** A new join token of this fleet, not stored yet. */
  public JoinToken newToken() throws IOException {
    return JoinToken.generate(
        AuthorityPin.digestOf(IdentityFiles.loadAuthorityCertificate(fleet.authority())), random);
  }

  /** Refuses a machine whose program can't run in this fleet. */
  public void requireVersion(String machine) {
    JoinRules.requireSupported(machine, fleet.oldestVersion());
  }

  /** Checks a request and changes nothing. */
  public JoinMessages.Checked check(JoinMessages.Request request) {
    PublicKey key = applicant(request);
    String node = NodeIdentity.nodeIdOf(key);
    JoinTokens.Entry token = token(request.secret(), node);
    Optional<String> worker = whyWorker(request, token);
    List<FleetMember> members = worker.isPresent() ? roster.recent() : roster.all();
    requireNotDeparted(node);
    if (!IdentityFiles.hasAuthority(fleet.authority())) {
      return new JoinMessages.Checked(authorities(members), List.of(), List.of(), null);
    }
    var _ = Roster.nameFor(members, request.name(), node, worker.isPresent() || token.enlists());
    if (worker.isPresent()) {
      List<String> gateways =
          members.stream().filter(FleetMember::takesWorkers).map(FleetMember::gateway).toList();
      return new JoinMessages.Checked(List.of(), List.of(), gateways, worker.get());
    }
    requireReachable(request);
    String own = NodeAddress.bracketed(address.ip());
    JournalLocation journal = JournalSetup.current(fleet.root()).orElseThrow();
    return new JoinMessages.Checked(
        List.of(),
        journal.contactPoints(),
        List.of(own + ":" + address.clusterPort(), own + ":" + address.dataPort()),
        null,
        journal.kind() == StoreKind.CASSANDRA ? null : journal.kind().scheme());
  }

  /** Why the machine becomes a worker; nothing for a member. Counts the request. */
  private Optional<String> whyWorker(JoinMessages.Request request, JoinTokens.Entry token) {
    Optional<String> demand =
        JournalSetup.current(fleet.root()).isEmpty()
            ? Optional.of("the fleet has the embedded H2 journal, which only its founder reaches")
            : Optional.of("the join token admits only workers").filter(_ -> token.forWorkers());
    Optional<String> why =
        switch (request.role()) {
          case JoinMessages.WORKER -> Optional.of("--worker was given");
          case JoinMessages.ANY, JoinMessages.MEMBER -> demand;
          default ->
              throw new ApiException(
                  ApiError.INVALID,
                  "the role is '%.50s'; send member, worker or any".formatted(request.role()));
        };
    requireCapacity(why.isPresent() ? workers : requests);
    if (why.isPresent() && request.role().equals(JoinMessages.MEMBER)) {
      throw new ApiException(
          ApiError.CONFLICT,
          "the machine can only be a worker, because %s; run 'mycelium join --worker'"
              .formatted(why.get()));
    }
    if (why.isPresent() && token.authority()) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "the machine would be a worker, because %s, but join token %s gives the authority's key; create another with 'mycelium join-token create --worker'"
              .formatted(why.get(), token.id()));
    }
    return why;
  }

  /** Uses the token, reserves the name and issues the certificate. */
  public JoinMessages.Grant admit(JoinMessages.Request request) throws IOException {
    PublicKey key = applicant(request);
    String node = NodeIdentity.nodeIdOf(key);
    JoinTokens.Entry token = token(request.secret(), node);
    boolean worker = whyWorker(request, token).isPresent();
    requireNotDeparted(node);
    // All steps that can fail come before the first change.
    FleetAuthority authority = authority();
    X509Certificate certificate = certify(authority, key, worker, request.host());
    FleetSettings settings =
        worker ? FleetSettings.forWorker(fleet.root()) : FleetSettings.of(fleet.root());
    byte[] endorsement = new AuthorityFiles(fleet).endorsement();
    Map<String, String> revoked = RevokedNodes.reasons(fleet.revoked());
    List<FleetMember> members =
        roster.recent().stream().filter(each -> !each.worker() && !each.removed()).toList();
    // An invited worker stays one in the roster until it has started as a member.
    FleetMember admitted = reserve(request, node, worker || token.enlists(), token);
    if (!worker && admitted.worker()) {
      roster.enlist(admitted);
    }
    LOG.info(
        "admitted {} as {}, with join token {}{}",
        admitted.name(),
        worker ? "worker " + node : "node %s at %s".formatted(node, Machine.host(request.host())),
        token.id(),
        token.authority() ? " and the authority's key" : "");
    return new JoinMessages.Grant(
        fleet.fleet(),
        admitted.name(),
        token.zone(),
        NodeCertificates.encoded(certificate),
        NodeCertificates.encoded(authority.certificate()),
        token.authority() ? authority.key().getEncoded() : new byte[0],
        fleet.rootPublicKey().encoded(),
        endorsement,
        revoked,
        settings,
        worker ? Stream.concat(members.stream(), Stream.of(admitted)).toList() : List.of());
  }

  /** A token admits a key again that it has admitted before, also after its name was reused. */
  private void requireNotDeparted(String node) {
    if (roster.hasDeparted(node)) {
      throw Roster.keyRemoved();
    }
  }

  private X509Certificate certify(
      FleetAuthority authority, PublicKey key, boolean worker, String host) {
    return worker
        ? authority.admitWorker(key, clock.instant(), random)
        : authority.admit(key, Machine.host(host), clock.instant(), random);
  }

  /** One at a time: requests that race for the same token and name would repeat their writes. */
  private synchronized FleetMember reserve(
      JoinMessages.Request request, String node, boolean worker, JoinTokens.Entry token) {
    var _ = Roster.nameFor(worker ? roster.recent() : roster.all(), request.name(), node, worker);
    tokens.use(request.secret(), node);
    try {
      return roster.reserve(
          request.name(),
          node,
          worker,
          entry -> entry.withTerms(token.promotable(), token.forgetAfterSeconds()));
    } catch (ApiException taken) {
      tokens.giveBack(request.secret(), node);
      throw taken;
    }
  }

  /**
   * Issues a new certificate of the same kind for the key of a node, even if its last one has
   * expired.
   */
  public JoinMessages.Renewed renew(JoinMessages.Renewal renewal) throws IOException {
    JoinRules.requireClock(renewal.timeMs(), clock.instant());
    FleetAuthority authority = authority();
    X509Certificate last = issued(renewal.certificate());
    PublicKey key = last.getPublicKey();
    boolean worker = NodeCertificates.isOfWorker(fleet.fleet(), last);
    String statement =
        JoinMessages.renewalStatement(fleet.fleet(), renewal.host(), renewal.timeMs());
    String node = NodeIdentity.nodeIdOf(signer(key.getEncoded(), statement, renewal.signature()));
    requireCapacity(worker ? workers : requests);
    List<FleetMember> members = worker ? roster.recent() : roster.all();
    if (members.stream().noneMatch(member -> member.id().equals(node) && !member.removed())) {
      throw new ApiException(
          ApiError.FORBIDDEN, "node %s is not a member of the fleet".formatted(node));
    }
    return new JoinMessages.Renewed(
        NodeCertificates.encoded(certify(authority, key, worker, renewal.host())));
  }

  /** The id of the worker that has signed a request; its certificate may have expired. */
  public String signerOf(JoinMessages.Leaving leaving) {
    JoinRules.requireClock(leaving.timeMs(), clock.instant());
    X509Certificate certificate = issued(leaving.certificate());
    if (!NodeCertificates.isOfWorker(fleet.fleet(), certificate)) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "only a worker can leave; remove a member with 'mycelium node remove'");
    }
    PublicKey key =
        signer(
            certificate.getPublicKey().getEncoded(),
            leaving.statement(fleet.fleet()),
            leaving.signature());
    requireCapacity(workers);
    return NodeIdentity.nodeIdOf(key);
  }

  /** A certificate of this fleet, whether or not it is valid now. */
  private X509Certificate issued(byte[] encoded) {
    try {
      X509Certificate certificate = NodeCertificates.decoded(encoded);
      var _ =
          new NodeCertificates(fleet.fleet(), new AuthorityFiles(fleet)::authorities)
              .keyOfMemberOrWorker(encoded, certificate.getNotBefore().toInstant());
      return certificate;
    } catch (CertificateException e) {
      throw new ApiException(
          ApiError.FORBIDDEN, "the certificate is not one of this fleet: " + e.getMessage());
    }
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
    boolean reads = failures.isOpen();
    JoinTokens.Entry token;
    try {
      token =
          JoinTokens.usable(reads ? tokens.named(secret) : lastRead, secret, node, clock.instant());
    } catch (ApiException refused) {
      if (reads) {
        lastRead = tokens.all();
      }
      requireCapacity(failures);
      LOG.warn("refused a machine: {}", refused.getMessage());
      throw refused;
    }
    if (hold.isHeld()) {
      throw RestoreHold.refusal();
    }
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
          ApiError.NEEDS_PORTS,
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
