package io.mycelium.machine.join;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.JoinedDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.settings.LinkSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoreKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine's side of joining. Refusals are {@link WardenException}s. */
public final class JoinClient {
  private static final int NONCE_BYTES = 16;
  private static final int DEFAULT_PORT = 7480;
  private static final int MAX_PORT = 65_535;

  /** The peer of a worker that leaves the lookup of names to its proxy. */
  private static final String UNKNOWN_PEER = "127.0.0.1";

  private final Path root;
  private final JoinToken token;
  private final String name;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  /** A request that did not reach the fleet, or whose answer was lost. */
  private static final class NoAnswerException extends Exception {
    private static final long serialVersionUID = 1;

    NoAnswerException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The address is null where the machine does not ask to be a member. */
  private record Applicant(
      KeyPair keys, String role, @Nullable NodeAddress address, String nonce) {}

  /**
   * The outcome of a join.
   *
   * @param worker why the node is a worker; null for a member
   * @param promotable whether the fleet may make the worker a member
   */
  public record Joined(String name, @Nullable String worker, boolean promotable) {}

  private record Approved(Applicant self, URI server, JoinMessages.Checked checked) {}

  /** Joins the directory under this name, which is empty to let the fleet choose. */
  public JoinClient(Path root, JoinToken token, String name, InstantSource clock) {
    this.root = root;
    this.token = token;
    this.name = name;
    this.clock = clock;
  }

  /** Parses the URL of a node. The error never repeats it: it may be a misplaced token. */
  public static URI url(String text) {
    try {
      URI url = new URI(text.contains("://") ? text.strip() : "https://" + text.strip());
      if ("https".equalsIgnoreCase(url.getScheme())
          && url.getHost() != null
          && url.getUserInfo() == null
          && url.getPort() <= MAX_PORT
          && !text.contains("mycelium1.")) {
        return new URI(
            "https",
            null,
            url.getHost(),
            url.getPort() < 0 ? DEFAULT_PORT : url.getPort(),
            null,
            null,
            null);
      }
    } catch (URISyntaxException e) {
      throw notUrl();
    }
    throw notUrl();
  }

  private static WardenException notUrl() {
    return new WardenException(
        "the URL must be like https://HOST:7480, as 'mycelium up --advertise HOST' prints it; a fleet on loopback takes no other machines");
  }

  /**
   * Adds the directory to the fleet at the URL.
   *
   * @param worker false for a member, unless the fleet or the token admits only workers
   */
  public Joined join(URI url, @Nullable String advertise, @Nullable String bind, boolean worker) {
    if (!name.isEmpty()) {
      Roster.requireName(name);
    }
    JoinedDirectory directory = new JoinedDirectory(root);
    Optional<String> peer = resolve(url);
    if (peer.isEmpty() && !asWorker().egress().hasProxy(url)) {
      throw unresolved(url);
    }
    Machine machine =
        new Machine("", "", "", peer.orElse(UNKNOWN_PEER)).with(advertise, bind, null);
    KeyPair keys = directory.keys(random);
    Approved approved =
        checkAsWorker(url, keys, worker)
            .or(() -> peer.map(_ -> checkAsMember(url, keys, machine)))
            .orElseThrow(() -> unresolved(url));
    String whyWorker = approved.checked().worker();
    if (whyWorker != null && (advertise != null || bind != null)) {
      throw new WardenException(
          "the machine would be a worker, because %s, and a worker listens on no address; leave --advertise and --bind out"
              .formatted(whyWorker));
    }
    try (FleetLock _ = FleetLock.take(root)) {
      if (FleetDirectory.open(root).isPresent()) {
        throw new WardenException("another command has made %s a member meanwhile".formatted(root));
      }
      directory.keep(keys);
      JoinMessages.Grant grant = commit(approved.server(), approved.self(), directory);
      grant.settings().install(root);
      RevokedNodes.install(root.resolve("revoked"), grant.revoked());
      machine.with(null, null, grant.zone()).write(root);
      JoinedDirectory.Admitted admitted = admitted(grant, keys);
      directory.complete(admitted, random);
      return new Joined(
          grant.name(),
          whyWorker,
          admitted.roster().stream()
              .anyMatch(node -> node.name().equals(grant.name()) && node.promotable()));
    } catch (IOException | GeneralSecurityException e) {
      throw new WardenException(
          "the join was interrupted (%s); repeat the command to finish it".formatted(e), e);
    }
  }

  /**
   * Turns the directory of a worker into that of a member, by a token that the fleet has made for
   * it. It stays a worker's if anything fails. The node must start again afterwards.
   */
  public void enlist(URI url) {
    requireMemberSoftware();
    FleetDirectory fleet = FleetDirectory.open(root).orElseThrow();
    NodeIdentity own = fleet.identity(name);
    KeyPair keys = new KeyPair(own.certificate().getPublicKey(), own.key());
    Approved approved = checkAsMember(url, keys, Machine.of(root).orElseThrow());
    try {
      JoinMessages.Grant grant =
          ask(approved.server(), request(approved.self(), true), JoinMessages.Grant.class);
      X509Certificate certificate = NodeCertificates.decoded(grant.certificate());
      grant.settings().install(root);
      // INVARIANT: written last, since the certificate says whether the node is a worker.
      AtomicFile.replace(
          IdentityFiles.nodeCertificate(fleet.node(name)),
          draft -> IdentityFiles.save(certificate, draft));
    } catch (IOException | CertificateException | NoAnswerException e) {
      throw new WardenException("it was interrupted: " + OperatorWords.of(e), e);
    }
  }

  /** Refuses unless this installation can run a member of several machines. */
  public static void requireMemberSoftware() {
    WorkerArchive.refuse("its installation lacks the jars of the cluster");
    if (Stream.of(StoreKind.values()).noneMatch(StoreKind::hasDriver)) {
      throw new WardenException(
          "joining a fleet as a member needs the driver of its journal's store, and none is installed; unpack postgresql-driver-VERSION.tar.gz or cassandra-driver-VERSION.tar.gz where you unpacked Mycelium, or install the package mycelium-postgresql-driver or mycelium-cassandra-driver");
    }
  }

  private static void requireDriver(StoreKind store) {
    try {
      store.requireDriver("joining this fleet");
    } catch (JournalUnavailableException e) {
      throw new WardenException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The IP address of the URL's host. */
  static Optional<String> resolve(URI url) {
    try {
      return Optional.of(InetAddress.getByName(url.getHost()).getHostAddress());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  private static WardenException unresolved(URI url) {
    return new WardenException(
        "the name %s can't be resolved; correct the URL".formatted(url.getHost()));
  }

  private PinnedPost asWorker() {
    return new PinnedPost(token.authority(), LinkSettings.egressOf(root, name));
  }

  /** Asks without opening a port; returns nothing if the machine is to be a member. */
  private Optional<Approved> checkAsWorker(URI url, KeyPair keys, boolean demanded) {
    Approved approved;
    try {
      approved =
          check(
              url,
              new Applicant(keys, demanded ? JoinMessages.WORKER : JoinMessages.ANY, null, ""));
    } catch (WardenException refused) {
      if (demanded || !(refused.getCause() instanceof NeedsPortsException)) {
        throw refused;
      }
      return Optional.empty();
    }
    List<String> gateways = approved.checked().ports();
    // The answer lacks the ports of the APIs, which are the same on most members.
    List<URI> apis =
        gateways.stream()
            .map(gateway -> url(gateway.replaceFirst(":\\d+$", ":" + approved.server().getPort())))
            .toList();
    var _ = MemberAddresses.requireGateway(asWorker(), gateways, apis);
    return Optional.of(approved);
  }

  private Approved checkAsMember(URI url, KeyPair keys, Machine machine) {
    byte[] bytes = new byte[NONCE_BYTES];
    random.nextBytes(bytes);
    String nonce = HexFormat.of().formatHex(bytes);
    NodeAddress address = NodeAddress.of(machine, root, 0);
    Approved approved;
    try (PortProbe _ = PortProbe.listen(address, nonce)) {
      approved = check(url, new Applicant(keys, JoinMessages.MEMBER, address, nonce));
    }
    requireReachable(approved.checked());
    return approved;
  }

  private Approved check(URI url, Applicant self) {
    try {
      JoinMessages.Checked checked = ask(url, request(self, false), JoinMessages.Checked.class);
      return checked.authorities().isEmpty()
          ? new Approved(self, url, checked)
          : checkAtAny(checked.authorities(), self);
    } catch (NoAnswerException e) {
      throw new WardenException(
          e.getMessage() + "; check the URL, that the node runs with --advertise, and the firewall",
          e);
    }
  }

  private Approved checkAtAny(List<String> authorities, Applicant self) {
    List<String> failures = new ArrayList<>();
    for (String authority : authorities) {
      try {
        URI server = url(authority);
        JoinMessages.Checked checked =
            ask(server, request(self, false), JoinMessages.Checked.class);
        if (checked.authorities().isEmpty()) {
          return new Approved(self, server, checked);
        }
        failures.add(authority + " no longer has it");
      } catch (NoAnswerException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    throw new WardenException(
        "joining needs a machine with the authority's key, but %s; start one of them"
            .formatted(String.join(", and ", failures)));
  }

  private static void requireReachable(JoinMessages.Checked checked) {
    requireMemberSoftware();
    StoreKind store = checked.store() == null ? StoreKind.CASSANDRA : StoreKind.POSTGRESQL;
    requireDriver(store);
    if (checked.cassandra().stream().allMatch(point -> failure(point).isPresent())) {
      throw new WardenException(
          "this machine can't reach the fleet's %s at %s; open the firewall, or restart the fleet with a --journal address that all machines reach"
              .formatted(store, String.join(", ", checked.cassandra())));
    }
    for (String port : checked.ports()) {
      Optional<String> failure = failure(port);
      if (failure.isPresent()) {
        throw new WardenException(
            "this machine can't reach the fleet at %s (%s); open the port in the firewall, or correct --advertise there"
                .formatted(port, failure.get()));
      }
    }
  }

  private static Optional<String> failure(String hostAndPort) {
    int colon = hostAndPort.lastIndexOf(':');
    return PortProbe.failure(
        hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)), "");
  }

  private JoinMessages.Grant commit(URI server, Applicant self, JoinedDirectory directory)
      throws IOException {
    try {
      return ask(server, request(self, true), JoinMessages.Grant.class);
    } catch (NoAnswerException e) {
      throw new IOException(e.getMessage(), e);
    } catch (WardenException refused) {
      directory.forget();
      throw refused;
    }
  }

  private JoinMessages.Request request(Applicant self, boolean commit) {
    NodeAddress address = self.address();
    return new JoinMessages.Request(
        ProgramVersion.CURRENT.toString(),
        clock.millis(),
        token.secret(),
        name,
        self.keys().getPublic().getEncoded(),
        JoinMessages.sign(self.keys().getPrivate(), JoinMessages.joinStatement(token.secret())),
        address == null ? "" : address.host(),
        address == null ? "" : address.ip(),
        address == null ? List.of() : address.ports(),
        self.nonce(),
        commit,
        self.role());
  }

  /** The cause of a refusal by a fleet that takes this machine only as a member. */
  private static final class NeedsPortsException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private <T> T ask(URI server, JoinMessages.Request request, Class<T> type)
      throws NoAnswerException {
    try {
      PinnedPost post = request.ports().isEmpty() ? asWorker() : new PinnedPost(token.authority());
      PinnedPost.Answer answer =
          post.send(server.resolve(JoinMessages.JOIN.name().path()), request);
      if (answer.isOk()) {
        return answer.as(type);
      }
      // After these, the fleet may have admitted the key all the same.
      if (request.commit() && (answer.status() >= 500 || answer.status() == 429)) {
        throw new IOException(answer.message());
      }
      String refusal = "%s refused: %s".formatted(server, answer.message());
      throw answer.is(ApiError.NEEDS_PORTS)
          ? new WardenException(refusal, new NeedsPortsException())
          : new WardenException(refusal);
    } catch (IOException e) {
      if (e.getCause() instanceof AuthorityPin.OtherAuthorityException other) {
        throw new WardenException(
            "%s is not the fleet of this token: %s; correct the URL, or create a token in that fleet"
                .formatted(server, other.getMessage()),
            e);
      }
      if (e.getCause() instanceof CertificateException invalid) {
        throw new WardenException(
            "%s can't be trusted: %s".formatted(server, invalid.getMessage()), e);
      }
      throw new NoAnswerException(
          "%s does not answer (%s)".formatted(server, OperatorWords.reason(e)), e);
    }
  }

  private static JoinedDirectory.Admitted admitted(JoinMessages.Grant grant, KeyPair keys)
      throws GeneralSecurityException {
    Roster.requireName(grant.name());
    X509Certificate authority = NodeCertificates.decoded(grant.authority());
    return new JoinedDirectory.Admitted(
        grant.name(),
        new NodeIdentity(
            grant.fleet(),
            keys.getPrivate(),
            NodeCertificates.decoded(grant.certificate()),
            authority),
        PublicKeySet.decode(grant.root()),
        grant.endorsement(),
        grant.authorityKey().length == 0
            ? null
            : new FleetAuthority(
                grant.fleet(),
                KeyFactory.getInstance("Ed25519")
                    .generatePrivate(new PKCS8EncodedKeySpec(grant.authorityKey())),
                authority),
        Objects.requireNonNullElse(grant.roster(), List.of()));
  }
}
