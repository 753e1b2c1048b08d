package io.mycelium.machine.join;

import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.DirectoryOrigin;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.settings.LinkSettings;
import io.mycelium.machine.warden.KeptPort;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A worker's side of leaving: sends the signed steps to the first member that answers.
 *
 * @param incarnation of the process that this directory runs or has just stopped, or 0
 * @param progress is told why a step waits
 */
public record LeaveClient(
    FleetDirectory fleet,
    String name,
    InstantSource clock,
    LongSupplier incarnation,
    Consumer<String> progress) {
  /** Outlasts the lease of a process that was killed. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofSeconds(1);

  /** The progress of the drain with this id, which the first call starts. Blocks. */
  public DrainWork drain(String id, Duration timeout) {
    return send(id, timeout, false);
  }

  /** Has the fleet remove this worker; may be repeated. Blocks. */
  public DrainWork remove() {
    return send("", Duration.ZERO, true);
  }

  private DrainWork send(String id, Duration timeout, boolean remove) {
    Deadline patience = Deadline.after(PATIENCE);
    for (boolean first = true; ; first = false) {
      try {
        return sendOnce(id, timeout, remove);
      } catch (ApiException conflict) {
        if (patience.isOver()) {
          throw new WardenException(
              "%s has not left: %s".formatted(name, conflict.getMessage()), conflict);
        }
        if (first) {
          progress.accept(
              "trying for %d s: %s".formatted(PATIENCE.toSeconds(), conflict.getMessage()));
        }
        Deadline.pauseUnlessInterrupted(POLL);
      }
    }
  }

  /**
   * Refuses a copy of a worker's directory. A copy has the original's key, so the fleet can't tell
   * them apart while the original is stopped.
   *
   * @param force accepts a directory that may have been moved
   */
  public void requireOriginal(boolean force) {
    Optional<FleetDirectory> original =
        KeptPort.original(fleet.root())
            .flatMap(FleetDirectory::open)
            .filter(other -> other.nodeIds().equals(fleet.nodeIds()));
    if (original.isPresent()) {
      throw new WardenException(
          ("%s has not left: this directory is a copy of %2$s, whose worker would be removed too."
                  + " To be rid of the copy, stop and delete it; to remove the worker, run 'mycelium leave --data %2$s'")
              .formatted(name, original.get().root()));
    }
    if (!force && DirectoryOrigin.of(fleet.root()).isElsewhere()) {
      throw new WardenException(
          "%s has not left: this directory was copied or moved from another disk or machine, and a worker there would be removed too. To be rid of a copy, run 'mycelium down' and delete it. If this is the worker's only directory, add --force"
              .formatted(name));
    }
  }

  private DrainWork sendOnce(String id, Duration timeout, boolean remove) {
    NodeIdentity identity = fleet.identity(name);
    Egress egress = LinkSettings.egressOf(fleet);
    PinnedPost post = new PinnedPost(new AuthorityFiles(fleet).pin(), egress);
    List<String> failures = new ArrayList<>();
    for (FleetMember member : FleetMember.readCopy(fleet.node(name))) {
      if (member.removed() || member.api().isEmpty()) {
        continue;
      }
      JoinMessages.Leaving step =
          new JoinMessages.Leaving(
                  NodeCertificates.encoded(identity.certificate()),
                  id,
                  timeout.toSeconds(),
                  remove,
                  incarnation.getAsLong(),
                  clock.millis(),
                  new byte[0])
              .signedBy(identity);
      try {
        PinnedPost.Answer answer =
            post.send(URI.create(member.api() + JoinMessages.LEAVE.name().path()), step);
        if (answer.isOk()) {
          return io.mycelium.fleet.api.Records.read(
              Json.MAPPER.readTree(answer.body()), DrainWork.class);
        }
        if (answer.status() == ApiError.CONFLICT.status()) {
          throw new ApiException(ApiError.CONFLICT, answer.message());
        }
        failures.add("%s (%s)".formatted(member.api(), answer.message()));
      } catch (IOException e) {
        if (e.getCause() instanceof AuthorityPin.OtherAuthorityException
            && new AuthorityNews(fleet).askAt(URI.create(member.api()))) {
          return sendOnce(id, timeout, remove);
        }
        failures.add(unreached(member.api(), e, egress.hasProxy(URI.create(member.api()))));
      }
    }
    throw new WardenException(
        "no member lets %s leave: %s. Try again, or run 'mycelium down' here and 'mycelium node remove %s' with an admin's token"
            .formatted(
                name, failures.isEmpty() ? "it knows none" : String.join(", ", failures), name));
  }

  static String unreached(String api, IOException failure, boolean hasProxy) {
    return "%s (%s%s)"
        .formatted(
            api,
            OperatorWords.reason(failure),
            hasProxy ? "" : "; behind a proxy, set HTTPS_PROXY for this command too");
  }
}
