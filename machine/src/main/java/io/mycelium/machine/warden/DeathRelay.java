package io.mycelium.machine.warden;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.settings.LinkSettings;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a warden's attestations to the nodes of other machines. One that is lost costs only time:
 * failure detection finds the death too.
 */
final class DeathRelay implements Consumer<ControlLine.Dead> {
  private static final Logger LOG = LoggerFactory.getLogger(DeathRelay.class);
  private static final Duration LAST_NOTICES_LIMIT = Duration.ofSeconds(3);

  private final FleetDirectory fleet;
  private final ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor();

  DeathRelay(FleetDirectory fleet) {
    this.fleet = fleet;
  }

  /** Gives the notices under way a moment before the process exits; no more may follow. */
  void finish() throws InterruptedException {
    senders.shutdown();
    var _ = senders.awaitTermination(LAST_NOTICES_LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns at once. */
  @Override
  public void accept(ControlLine.Dead dead) {
    senders.execute(() -> sendToAll(dead));
  }

  private void sendToAll(ControlLine.Dead dead) {
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      List<String> local = fleet.nodeNames();
      local.stream()
          .flatMap(name -> FleetMember.readCopy(fleet.node(name)).stream())
          .filter(
              member ->
                  !member.removed() && !member.api().isEmpty() && !local.contains(member.name()))
          .map(FleetMember::api)
          .distinct()
          .forEach(api -> each.execute(() -> send(api, dead)));
    } catch (WardenException e) {
      LOG.warn("other machines are not told of a death: {}", e.getMessage());
    }
  }

  private void send(String api, ControlLine.Dead dead) {
    try {
      String authority =
          AuthorityPin.digestOf(IdentityFiles.loadAuthorityCertificate(fleet.authority()));
      PinnedPost.Answer answer =
          new PinnedPost(authority, LinkSettings.egressOf(fleet))
              .send(
                  URI.create(api + DeathNotice.REPORT.name().path()),
                  new DeathNotice(dead, fleet.wardenPublicKey().encoded()));
      if (!answer.isOk()) {
        LOG.warn("{} refused a death notice: {}", api, answer.message());
      }
    } catch (IOException e) {
      LOG.info("{} was not told of a death: {}", api, OperatorWords.reason(e));
    }
  }
}
