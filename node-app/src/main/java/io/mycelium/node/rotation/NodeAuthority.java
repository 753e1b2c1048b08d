package io.mycelium.node.rotation;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.AuthorityNews;
import io.mycelium.machine.rotation.OwnCertificate;
import io.mycelium.machine.rotation.Spread;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a member or a worker under the fleet's current authority. Calls block. */
public final class NodeAuthority {
  /** The route between nodes for the steps of a replacement. */
  public static final String ROUTE = "replace-key";

  static final String STEP = "step";
  static final String VALUE = "value";
  static final int DONE = 200;

  private static final Logger LOG = LoggerFactory.getLogger(NodeAuthority.class);
  private static final int FAILED = 409;

  /** Anybody can show an unknown certificate, so the search that follows one has a pause. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final OwnCertificate certificate;
  private final Supplier<List<FleetMember>> members;
  private final Runnable learn;
  private final Semaphore searching = new Semaphore(1);

  /**
   * Also looks for a new authority whenever a peer shows an unknown one.
   *
   * @param learn gives the directory the fleet's last succession
   */
  NodeAuthority(
      NodeContext context, String host, Supplier<List<FleetMember>> members, Runnable learn) {
    LocalNode self = context.self();
    this.certificate = new OwnCertificate(self.directory(), self.name(), host, self.tls());
    this.members = members;
    this.learn = learn;
    self.tls().onUnknownAuthority(this::searchSoon);
  }

  /** That of a worker, which asks the members. */
  public static NodeAuthority ofWorker(NodeContext context, Supplier<List<FleetMember>> members) {
    return new NodeAuthority(
        context,
        FleetAuthority.WORKER_HOST,
        members,
        () ->
            new AuthorityNews(context.self().directory(), context.registry().verified().root())
                .ask(members.get()));
  }

  private void searchSoon() {
    if (searching.tryAcquire()) {
      Thread.startVirtualThread(
          () -> {
            try {
              learn.run();
              renew();
            } catch (RuntimeException e) {
              LOG.warn("can't follow a new certificate authority: {}", OperatorWords.of(e));
            } finally {
              Deadline.pauseUnlessInterrupted(PAUSE);
              searching.release();
            }
          });
    }
  }

  /** Trusts the directory's authorities, and renews the certificate if that is due. */
  public void renew() {
    certificate.renew(members.get());
  }

  /** Takes a step of the authority's replacement. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    return answer(
        () -> {
          AuthorityFiles files = new AuthorityFiles(certificate.fleet());
          String wanted = request.query().getOrDefault(VALUE, "");
          if (!files.pin().equals(wanted)) {
            learn.run();
          }
          certificate.trust();
          if (!files.pin().equals(wanted)) {
            throw new WardenException("it has not taken the new authority; its node.log says why");
          }
          if (Spread.Step.CERTIFICATE.text().equals(request.query().get(STEP))) {
            renew();
          }
        });
  }

  /** The answer to a step, whatever it throws. */
  static RelayEndpoint.Answer answer(Runnable step) {
    try {
      step.run();
      return new RelayEndpoint.Answer(DONE, "");
    } catch (RuntimeException e) {
      return new RelayEndpoint.Answer(FAILED, OperatorWords.of(e));
    }
  }
}
