package io.mycelium.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class MutualTlsTest {
  private final TestFleet fleet = new TestFleet("home");

  @Test
  void handshake_betweenNodesOfOneFleet_ends() throws Exception {
    MutualTls left = new MutualTls(fleet.newNode(), node -> true);
    MutualTls right = new MutualTls(fleet.newNode(), node -> true);
    SSLEngine client = left.createClientSSLEngine("127.0.0.1", 1);
    SSLEngine server = right.createServerSSLEngine("127.0.0.1", 1);
    shakeHands(client, server);
    assertThat(client.getSession().getProtocol()).isEqualTo("TLSv1.3");
    assertThat(left.verifyServerSession("127.0.0.1", client.getSession()).isEmpty()).isTrue();
    assertThat(right.verifyClientSession("127.0.0.1", server.getSession()).isEmpty()).isTrue();
  }

  @Test
  void handshake_afterTheCertificateOfTheAuthorityHasEnded_endsAllTheSame() throws Exception {
    TestFleet old =
        new TestFleet("home", TestFleet.NOW.minus(FleetAuthority.AUTHORITY_LIFE).minusSeconds(1));

    shakeHands(
        new MutualTls(old.newNode(), node -> true).createClientSSLEngine("127.0.0.1", 1),
        new MutualTls(old.newNode(), node -> true).createServerSSLEngine("127.0.0.1", 1));
  }

  @Test
  void handshake_afterARenewal_showsTheNewCertificate() throws Exception {
    FleetAuthority authority = FleetAuthority.create("home", TestFleet.NOW, new SecureRandom());
    KeyPair keys = FleetAuthority.newKeyPair(new SecureRandom());
    Function<String, X509Certificate> issue =
        host -> authority.admit(keys.getPublic(), host, TestFleet.NOW, new SecureRandom());
    NodeIdentity node =
        new NodeIdentity(
            "home", keys.getPrivate(), issue.apply("10.0.0.1"), authority.certificate());
    MutualTls server = new MutualTls(node, _ -> true);

    for (X509Certificate renewed : List.of(issue.apply("a.example"), issue.apply("2001:db8::1"))) {
      server.renewed(renewed);
      SSLEngine client = new MutualTls(node, _ -> true).createClientSSLEngine("127.0.0.1", 1);
      shakeHands(client, server.createServerSSLEngine("127.0.0.1", 1));
      assertThat(client.getSession().getPeerCertificates()[0]).isEqualTo(renewed);
    }
  }

  @Test
  void handshake_afterHundredsOfAuthorities_ends() throws Exception {
    SecureRandom random = new SecureRandom();
    NodeIdentity node = fleet.newNode();
    List<X509Certificate> all = new ArrayList<>();
    for (int number = 2; number < 450; number++) {
      all.add(FleetAuthority.create("x".repeat(31), number, TestFleet.NOW, random).certificate());
    }
    all.add(node.authority());
    MutualTls tls = new MutualTls(node.under(new Authorities(all, Set.of(), Set.of())), _ -> true);

    shakeHands(
        tls.createClientSSLEngine("127.0.0.1", 1), tls.createServerSSLEngine("127.0.0.1", 1));
  }

  @Test
  void handshake_withANodeOfAnotherFleet_fails() {
    MutualTls left = new MutualTls(new TestFleet("other").newNode(), node -> true);
    MutualTls right = new MutualTls(fleet.newNode(), node -> true);
    assertThatThrownBy(
            () ->
                shakeHands(
                    left.createClientSSLEngine("127.0.0.1", 1),
                    right.createServerSSLEngine("127.0.0.1", 1)))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void refusal_ofANodeThatIsNotAdmitted_namesIt() {
    NodeIdentity peer = fleet.newNode();
    MutualTls self = new MutualTls(fleet.newNode(), node -> !node.equals(peer.nodeId()));
    assertThat(self.refusalOf(peer.certificate())).contains(peer.nodeId()).contains("not admitted");
  }

  @Test
  void refusal_ofTheAuthorityItself_saysWhatItsCertificateNames() {
    NodeIdentity self = fleet.newNode();
    assertThat(new MutualTls(self, node -> true).refusalOf(self.authority()))
        .contains("names []")
        .contains("mycelium://home/");
  }

  @Test
  void worker_isRefusedByTheCluster_andToldApartOnTheDataPlane() throws Exception {
    NodeIdentity worker = fleet.newWorker();
    NodeIdentity member = fleet.newNode();
    MutualTls self = new MutualTls(member, _ -> true);
    SSLEngine server = self.createServerSSLEngine("127.0.0.1", 1);
    shakeHands(new MutualTls(worker, _ -> true).createClientSSLEngine("127.0.0.1", 1), server);

    assertThat(self.verifyServerSession("127.0.0.1", server.getSession()).get())
        .hasMessageContaining("/worker/");
    assertThat(self.memberOrWorkerOf(worker.certificate())).isEqualTo(worker.nodeId());
    assertThat(self.isWorker(worker.nodeId())).isTrue();
    assertThat(self.isWorker(self.memberOrWorkerOf(member.certificate()))).isFalse();
  }

  private static void shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
    client.beginHandshake();
    server.beginHandshake();
    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    for (int round = 0; round < 100 && !(done(client) && done(server)); round++) {
      step(client, toServer, toClient);
      step(server, toClient, toServer);
    }
    assertThat(done(client) && done(server)).isTrue();
  }

  private static boolean done(SSLEngine engine) {
    return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
        && !engine.getSession().getCipherSuite().contains("NULL");
  }

  private static void step(SSLEngine engine, ByteBuffer out, ByteBuffer in) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> {
        for (Runnable task = engine.getDelegatedTask();
            task != null;
            task = engine.getDelegatedTask()) {
          task.run();
        }
      }
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      default -> {
        in.flip();
        engine.unwrap(in, ByteBuffer.allocate(1 << 16));
        in.compact();
      }
    }
  }
}
