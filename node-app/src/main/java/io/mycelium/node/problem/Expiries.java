package io.mycelium.node.problem;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.join.JoinTokens;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the certificates and tokens that expire within 30 days. */
public final class Expiries {
  /** How long before its end something is listed. */
  public static final Duration AHEAD = Duration.ofDays(30);

  private Expiries() {}

  /** The problem of something that ends at a time; {@code made} is asked only if there is one. */
  public static Optional<Finding> of(
      String subject, Instant end, Instant now, Supplier<Optional<Instant>> made, String remedy) {
    Instant listed = end.minus(AHEAD);
    if (now.isBefore(listed)) {
      return Optional.empty();
    }
    String says =
        (end.isAfter(now) ? "it expires at " : "it expired at ")
            + end.truncatedTo(ChronoUnit.SECONDS);
    return Optional.of(
        Finding.of(ProblemCode.EXPIRES, subject, says, remedy)
            .since(made.get().filter(listed::isBefore).orElse(listed)));
  }

  /** The problem of a worker's certificate. There is none while its end is unknown. */
  public static Optional<Finding> ofWorker(String name, NodeOffer offer, Instant now) {
    return offer.certificateEndMs() == 0
        ? Optional.empty()
        : of(
            "certificate/" + name,
            Instant.ofEpochMilli(offer.certificateEndMs()),
            now,
            Optional::empty,
            "the worker can't renew it, and its node.log says why; it must reach the API of a running member that has authority/authority.key");
  }

  /** The problem of a valid API token. The login of a person is meant to end, and has none. */
  public static Optional<Finding> ofToken(
      Principal token, Instant now, Supplier<Optional<Instant>> made) {
    String name = token.name();
    return token.expires().isEmpty() || token.hasExpired(now) || name.startsWith(Principal.PERSON)
        ? Optional.empty()
        : of(
            "token/" + name,
            Instant.parse(token.expires()),
            now,
            made,
            "run 'mycelium token revoke %s'; if it is still needed, create it again under this name, and give it to its users"
                .formatted(name));
  }

  /** The problem of a join token. One that was made for a short time is meant to end. */
  public static Optional<Finding> ofJoinToken(JoinTokens.Entry token, Instant now) {
    Instant end = Instant.parse(token.expires());
    String made = token.created();
    return made == null
            || !Instant.parse(made).plus(AHEAD).isBefore(end)
            || token.usedBy().size() >= token.uses()
        ? Optional.empty()
        : of(
            "join-token/" + token.id(),
            end,
            now,
            Optional::empty,
            "give the machines that will join a new one from 'mycelium join-token create', and run 'mycelium join-token revoke %s'"
                .formatted(token.id()));
  }
}
