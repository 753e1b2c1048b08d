package io.mycelium.node.api.job;

import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenCommand;
import io.mycelium.actors.token.TokenReply;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.RecentPass;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Checks that the owner of a job or a schedule still has a token. Thread-safe. */
public final class JobOwners {
  /** A token that was created in a machine's directory reaches the fleet within this time. */
  private static final Duration MERGE_LIMIT = Duration.ofSeconds(3);

  /** The most owners that are remembered, since tokens come and go. */
  private static final int MAX_OWNERS = 4_096;

  private final EntityClient asking;
  private final Map<Principal, RecentPass> passes = new ConcurrentHashMap<>();
  private final Set<Principal> awaited = ConcurrentHashMap.newKeySet();

  public JobOwners(EntityClient asking) {
    this.asking = asking;
  }

  /** Throws this error unless a token has the owner's name and at least its role. Blocks. */
  void require(Submitter by, ApiError error, String remedy) {
    Principal owner = new Principal(by.name(), Role.valueOf(by.role()));
    if (passes.size() > MAX_OWNERS) {
      passes.clear();
      awaited.clear();
    }
    // Principals like machine:node-1 are no named tokens.
    if (!by.name().contains(":")
        && passes
            .computeIfAbsent(owner, _ -> new RecentPass(System::nanoTime))
            .refusal(() -> Optional.of(owner).filter(this::isRevoked))
            .isPresent()) {
      throw new ApiException(
          error,
          "the token '%s' is revoked or has expired; create it again with the role %s, or %s"
              .formatted(by.name(), ScheduleQueries.text(owner.role()), remedy));
    }
  }

  private boolean isRevoked(Principal owner) {
    if (hasToken(owner)) {
      awaited.remove(owner);
      return false;
    }
    if (awaited.contains(owner)) {
      return true;
    }
    Deadline.pauseUnlessInterrupted(MERGE_LIMIT);
    awaited.add(owner);
    return !hasToken(owner);
  }

  /** The present rights of whoever has submitted a task under this name. Blocks. */
  Principal rightsOf(String name) {
    if (name.contains(":")) {
      return token(name).orElseGet(() -> withoutToken(name));
    }
    require(new Submitter(name, Role.OPERATOR.name(), ""), ApiError.UNAVAILABLE, "cancel the run");
    return token(name)
        .filter(token -> token.role() != Role.VIEWER)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.UNAVAILABLE, "the token '%s' is revoked".formatted(name)));
  }

  /** A resident or a service does not record the limits of the token that has added it. */
  static Principal withoutToken(String name) {
    if (name.startsWith("machine:")) {
      return new Principal(name, Role.ADMIN);
    }
    if (name.startsWith("component:") || name.startsWith(Principal.PERSON)) {
      return new Principal(name, Role.OPERATOR);
    }
    throw new ApiException(
        ApiError.FORBIDDEN,
        "'%s' may not run steps; start the run as a task, a job or a schedule".formatted(name));
  }

  private boolean hasToken(Principal owner) {
    return token(owner.name())
        .filter(token -> token.role().compareTo(owner.role()) >= 0)
        .isPresent();
  }

  /** The rights of the live token with this name. Blocks. */
  Optional<Principal> token(String name) {
    return asking.<TokenCommand, TokenReply>untilAnswered(
                TokenActor.KEY,
                TokenActor.ID,
                replyTo ->
                    new TokenCommand.Merge(
                        List.of(), List.of(), -1, TokenActor.FROM_DIRECTORY, replyTo))
            instanceof TokenReply.Current current
        ? current.tokens().stream()
            .filter(token -> token.name().equals(name))
            .map(token -> new Principal(name, Role.valueOf(token.role()), token.components(), ""))
            .max(Comparator.comparing(Principal::role))
        : Optional.empty();
  }
}
