package io.mycelium.kit.harness;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Endpoints;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SparePorts;
import io.mycelium.distribution.trust.SelfSignedCertificates;
import io.mycelium.runtime.identity.ComponentIdentity;
import io.mycelium.runtime.port.IdentityPort;
import io.mycelium.runtime.port.PortNames;
import io.mycelium.runtime.services.PortCalls;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.MemoryLink;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The links, ports and keys of a test's nodes. Messages and streams stay in this JVM. */
public final class HarnessNetwork {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();

  private final Map<NodeId, StreamExchange> exchanges = new ConcurrentHashMap<>();
  private final Map<NodeId, ComponentIdentity.Node> keys = new ConcurrentHashMap<>();
  private final Map<List<Object>, Endpoints.Address> ports = new ConcurrentHashMap<>();
  private final Set<NodeId> cutOff = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("harness-streams").factory());

  HarnessNetwork() {
    long every = StreamExchange.SWEEP_EVERY.toMillis();
    var _ =
        sweeper.scheduleWithFixedDelay(
            () -> exchanges.values().forEach(StreamExchange::sweep),
            every,
            every,
            TimeUnit.MILLISECONDS);
  }

  /** Fault: a node's streams break, and no messages or streams reach it or leave it. */
  public void disconnect(NodeId node) {
    cutOff.add(node);
    exchange(node).close();
  }

  /** Undoes {@link #disconnect}. */
  public void reconnect(NodeId node) {
    cutOff.remove(node);
  }

  /** How many ends of streams are open on all nodes, those that carry messages included. */
  public int openStreams() {
    return exchanges.values().stream().mapToInt(StreamExchange::openLinks).sum();
  }

  StreamExchange exchange(NodeId node) {
    return exchanges.computeIfAbsent(
        node, _ -> new StreamExchange(to -> connect(node, to), System::nanoTime));
  }

  private Link connect(NodeId from, NodeId to) throws IOException {
    StreamExchange other = exchanges.get(to);
    if (other == null || cutOff.contains(from) || cutOff.contains(to)) {
      throw new IOException("the node is unreachable");
    }
    List<Link> ends = MemoryLink.pair();
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                other.accept(from, ends.getLast());
              } catch (IOException e) {
                ends.getLast().close();
              }
            });
    return ends.getFirst();
  }

  Endpoints endpoints(ComponentId component, NodeId self, Members members) {
    return new Endpoints() {
      @Override
      public Optional<String> host(NodeId node) {
        return members.all().stream()
            .filter(member -> member.node().equals(node))
            .findAny()
            .map(_ -> HOST.getHostAddress());
      }

      @Override
      public Address reserve(String name) {
        return ports.computeIfAbsent(
            List.of(component, self, PortNames.checked("port name", name)),
            _ -> new Address(HOST.getHostAddress(), SparePorts.next()));
      }

      @Override
      public void release(String name) {
        ports.remove(List.of(component, self, PortNames.checked("port name", name)));
      }

      @Override
      public Optional<Address> find(NodeId node, String name) {
        return Optional.ofNullable(
            ports.get(List.of(component, node, PortNames.checked("port name", name))));
      }
    };
  }

  /** Most tests never sign, so the node's key is made at the first call. */
  IdentityPort identity(ComponentId component, NodeId node) {
    return PortCalls.guarded(
        IdentityPort.class,
        () -> new ComponentIdentity(keys.computeIfAbsent(node, this::key), component));
  }

  private ComponentIdentity.Node key(NodeId node) {
    try {
      KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
      Instant now = InstantSource.system().instant();
      X509Certificate certificate =
          SelfSignedCertificates.issue(
              pair, node.value(), new byte[1], now, now.plus(Duration.ofDays(1)));
      return new ComponentIdentity.Node(
          List.of(certificate),
          message -> sign(pair.getPrivate(), message),
          key -> owner(key).orElseGet(() -> new NodeId(Digest.of(key).hex())),
          other ->
              owner(other.getPublicKey().getEncoded())
                  .orElseThrow(() -> new CertificateException("its node is not one of this test")),
          InstantSource.system());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java platform has no Ed25519", e);
    }
  }

  /** A test chooses the ids of its nodes, so they are not the digests of their keys. */
  private Optional<NodeId> owner(byte[] key) {
    return keys.entrySet().stream()
        .filter(
            e -> Arrays.equals(key, e.getValue().chain().getFirst().getPublicKey().getEncoded()))
        .map(Map.Entry::getKey)
        .findAny();
  }

  private static byte[] sign(PrivateKey key, byte[] message) {
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(key);
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java platform has no Ed25519", e);
    }
  }

  void close() {
    sweeper.shutdownNow();
    exchanges.values().forEach(StreamExchange::close);
  }
}
