package io.mycelium.cluster;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.Some;

/**
 * Mutual TLS 1.3 (RFC 8446) between the nodes of one fleet. Both sides show a certificate of the
 * fleet's authority; beyond PKIX, the certificate must name this fleet and the very node whose key
 * it holds, and the node must be admitted. Host names are not compared: the key is the identity.
 */
public final class MutualTls {
  private static final Logger LOG = LoggerFactory.getLogger(MutualTls.class);
  private static final String PROTOCOL = "TLSv1.3";
  private static final String[] CIPHERS = {"TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256"};

  private final NodeIdentity self;
  private final KeyStore keys;
  private final NodeTrustManager trust;
  private final SSLContext context;
  private volatile X509Certificate certificate;
  private final Predicate<String> admitted;
  private volatile Predicate<String> departed = _ -> false;
  private final Set<String> workers = ConcurrentHashMap.newKeySet();

  /** The engines of connections that may be open; weak references let ended ones be collected. */
  private final Set<SSLEngine> engines =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /**
   * @param admitted whether a node id may take part; asked at each handshake
   */
  public MutualTls(NodeIdentity self, Predicate<String> admitted) {
    this.self = self;
    this.keys = NodeTrustManager.emptyStore();
    this.trust = new NodeTrustManager(self.fleet(), self.authorities());
    this.certificate = self.certificate();
    store(certificate);
    this.context = contextOf(self, keys, trust);
    this.admitted = admitted;
  }

  /** Presents this certificate of the node's key in all later handshakes. */
  public void renewed(X509Certificate renewed) {
    store(renewed);
    certificate = renewed;
  }

  /** The node's current certificate. */
  public X509Certificate certificate() {
    return certificate;
  }

  /** The authorities by which peers are judged. */
  public Authorities authorities() {
    return trust.authorities();
  }

  /** Judges peers by these authorities from now on, and ends the connections that they void. */
  public void trust(Authorities authorities) {
    if (!authorities.equals(trust.authorities())) {
      trust.trust(authorities);
      store(certificate);
      endRefused();
    }
  }

  /** Names the action for a peer whose authority is not known here; it must not block. */
  public void onUnknownAuthority(Runnable action) {
    trust.onUnknown(action);
  }

  /** The node's current certificate, and that of its issuer. */
  public List<X509Certificate> chain() {
    return chainOf(certificate);
  }

  private List<X509Certificate> chainOf(X509Certificate own) {
    return List.of(own, authorities().issuerOf(own).orElse(self.authority()));
  }

  private void store(X509Certificate own) {
    try {
      // The PKIX key manager reads the store at each handshake.
      keys.setKeyEntry(
          "node", self.key(), new char[0], chainOf(own).toArray(X509Certificate[]::new));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("can't use the identity of " + self, e);
    }
  }

  /** The setup that makes an actor system use this provider. */
  public SSLEngineProviderSetup setup() {
    return new ArteryTls(this).setup();
  }

  /** A context for other connections of the same node. */
  public SSLContext context() {
    return context;
  }

  SSLEngine createServerSSLEngine(String hostname, int port) {
    SSLEngine engine = engine(hostname, port);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  SSLEngine createClientSSLEngine(String hostname, int port) {
    SSLEngine engine = engine(hostname, port);
    engine.setUseClientMode(true);
    return engine;
  }

  Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return verify(hostname, session);
  }

  Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return verify(hostname, session);
  }

  private SSLEngine engine(String hostname, int port) {
    SSLEngine engine = context.createSSLEngine(hostname, port);
    engine.setEnabledProtocols(new String[] {PROTOCOL});
    engine.setEnabledCipherSuites(CIPHERS);
    engines.add(engine);
    return engine;
  }

  /**
   * Closes the remoting connections to nodes that are no longer admitted. Nothing that such a node
   * sends afterwards is read, whatever its program does.
   */
  public void endRefused() {
    engines().stream().filter(this::isRefused).forEach(this::end);
  }

  /**
   * Ends the outgoing connections whose peer has shown the certificate of another node than
   * claimed.
   *
   * @param claims the node id by HOST:PORT
   * @return the keys of the claims that were wrong
   */
  Set<String> endMismatched(Map<String, String> claims) {
    Set<String> wrong = new HashSet<>();
    for (SSLEngine engine : engines()) {
      String address = engine.getPeerHost() + ":" + engine.getPeerPort();
      String claimed = claims.get(address);
      if (claimed != null
          && engine.getUseClientMode()
          && !engine.isOutboundDone()
          && showsAnother(engine, claimed)) {
        end(engine);
        wrong.add(address);
      }
    }
    return wrong;
  }

  private static boolean showsAnother(SSLEngine engine, String node) {
    try {
      return !NodeIdentity.nodeIdOf(engine.getSession().getPeerCertificates()[0].getPublicKey())
          .equals(node);
    } catch (SSLPeerUnverifiedException handshakeNotDone) {
      return false;
    }
  }

  private List<SSLEngine> engines() {
    synchronized (engines) {
      return List.copyOf(engines);
    }
  }

  private boolean isRefused(SSLEngine engine) {
    try {
      return refusalOf((X509Certificate) engine.getSession().getPeerCertificates()[0]) != null;
    } catch (SSLPeerUnverifiedException e) {
      // The peer has not presented a certificate yet; the handshake will check it.
      return false;
    }
  }

  private void end(SSLEngine engine) {
    // The engine of a dead connection never reports that it is done, and would be found again.
    engines.remove(engine);
    engine.closeOutbound();
    try {
      engine.closeInbound();
    } catch (SSLException e) {
      LOG.debug("a connection was ended before its peer had said farewell: {}", e.getMessage());
    }
  }

  private Option<Throwable> verify(String hostname, SSLSession session) {
    try {
      nodeOf((X509Certificate) session.getPeerCertificates()[0]);
      return Option.empty();
    } catch (CertificateException e) {
      return Some.apply(
          new CertificateException(
              "peer at %s refused: %s".formatted(hostname, e.getMessage()), e));
    } catch (SSLPeerUnverifiedException e) {
      return Some.apply(e);
    }
  }

  /**
   * The id of the node that a certificate of the fleet's authority belongs to.
   *
   * @throws CertificateException if that node may not take part
   */
  public String nodeOf(X509Certificate certificate) throws CertificateException {
    String refusal = refusalOf(certificate);
    if (refusal != null) {
      throw new CertificateException(refusal);
    }
    return NodeIdentity.nodeIdOf(certificate.getPublicKey());
  }

  /**
   * Like {@link #nodeOf}, but also accepts a worker. A revoked one passes, so that it can be told
   * why; the caller must give it nothing else.
   */
  public String memberOrWorkerOf(X509Certificate certificate) throws CertificateException {
    if (NodeCertificates.isOfWorker(self.fleet(), certificate)) {
      authorities().requireStanding(self.fleet(), certificate);
      String worker = NodeIdentity.nodeIdOf(certificate.getPublicKey());
      workers.add(worker);
      return worker;
    }
    String member = nodeOf(certificate);
    workers.remove(member);
    return member;
  }

  /** Sets a further check that {@link #admittedOf} applies to workers; it may block. */
  public void refuseWorkers(Predicate<String> hasDeparted) {
    departed = hasDeparted;
  }

  /** Like {@link #nodeOf}, but also accepts a worker that is admitted. */
  public String admittedOf(X509Certificate certificate) throws CertificateException {
    String node = NodeIdentity.nodeIdOf(certificate.getPublicKey());
    return NodeCertificates.isOfWorker(self.fleet(), certificate)
            && admitted.test(node)
            && !departed.test(node)
        ? node
        : nodeOf(certificate);
  }

  /** Whether the last certificate that {@link #memberOrWorkerOf} saw of a node was a worker's. */
  public boolean isWorker(String node) {
    return workers.contains(node);
  }

  /** Why the certificate's owner may not take part; null when it may. */
  @Nullable String refusalOf(X509Certificate certificate) {
    String node = NodeIdentity.nodeIdOf(certificate.getPublicKey());
    List<String> uris = NodeCertificates.urisOf(certificate);
    if (!uris.equals(List.of(FleetAuthority.uri(self.fleet(), node)))) {
      return "its certificate names %s, expected %s"
          .formatted(uris, FleetAuthority.uri(self.fleet(), node));
    }
    try {
      // An open connection or a resumed session has not passed the current trust manager.
      authorities().requireStanding(self.fleet(), certificate);
    } catch (CertificateException e) {
      return e.getMessage();
    }
    return admitted.test(node) ? null : "node " + node + " is not admitted";
  }

  private static SSLContext contextOf(NodeIdentity self, KeyStore keys, TrustManager trust) {
    try {
      KeyManagerFactory keyManagers = KeyManagerFactory.getInstance("PKIX");
      keyManagers.init(keys, new char[0]);
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(keyManagers.getKeyManagers(), new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("can't use the identity of " + self, e);
    }
  }
}
