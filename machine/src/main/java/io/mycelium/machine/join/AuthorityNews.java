package io.mycelium.machine.join;

import io.mycelium.audit.proof.Succession;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.routes.KeyReplacementApi;
import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.settings.LinkSettings;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks members whether the fleet has a new certificate authority. The machine can't verify a member
 * that has one, so it sends nothing, and takes only what the root has signed.
 *
 * @param root the latest root that the caller knows
 */
public record AuthorityNews(FleetDirectory fleet, RootOfTrust root) {
  private static final Logger LOG = LoggerFactory.getLogger(AuthorityNews.class);

  /** For a caller that has not read the release log; the root in the directory counts then. */
  public AuthorityNews(FleetDirectory fleet) {
    this(fleet, RootOfTrust.first(fleet.rootPublicKey()));
  }

  /** Asks the members until one has news, and installs them. Blocks. */
  public void ask(List<FleetMember> members) {
    for (FleetMember member : members) {
      if (!member.removed() && !member.api().isEmpty() && askAt(URI.create(member.api()))) {
        return;
      }
    }
  }

  /** Asks one member; returns whether the machine has a new authority now. */
  public boolean askAt(URI api) {
    try {
      AuthorityFiles files = new AuthorityFiles(fleet);
      Optional<Succession> news =
          Succession.in(fetch(api.resolve(KeyReplacementApi.GET_SUCCESSION.name().path()), files))
              .filter(told -> !files.authorities().all().contains(told.authorities().current()));
      Optional<String> refusal = news.flatMap(next -> files.install(next, root));
      refusal.ifPresent(why -> LOG.warn("refused the new authority of {}: {}", api, why));
      return news.isPresent() && refusal.isEmpty();
    } catch (IOException e) {
      LOG.debug("{} did not name its authority: {}", api, OperatorWords.reason(e));
      return false;
    }
  }

  private byte[] fetch(URI url, AuthorityFiles files) throws IOException {
    Egress egress = LinkSettings.egressOf(fleet);
    PinnedPost.Answer answer;
    try {
      answer = new PinnedPost(files.pin(), egress).get(url);
    } catch (IOException e) {
      if (!(e.getCause() instanceof AuthorityPin.OtherAuthorityException other)) {
        throw e;
      }
      answer = new PinnedPost(other.shown(), egress).get(url);
    }
    if (!answer.isOk()) {
      throw new IOException(answer.message());
    }
    byte[] succession = answer.as(KeyReplacementApi.SuccessionText.class).succession();
    return Objects.requireNonNullElse(succession, new byte[0]);
  }
}
