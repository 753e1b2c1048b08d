package io.mycelium.node.api.release;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.release.ReleaseLogReply;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.Publication;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/** Appends signed statements to the release log. */
public final class StatementOrders {
  /** The time that a node gets to send its answer before it reads of its own removal. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

  private final EntityClient asking;
  private final ComponentRegistry registry;
  private final ActorRef<NodeAgent.Command> agent;
  private final Predicate<List<RevokedNode>> revoked;
  private final VersionGate gate;
  private final ReleaseOrders releases;

  /**
   * Orders of this node.
   *
   * @param agent is notified of new statements
   * @param revoked expels other nodes, and returns whether this one is revoked too. Blocks
   */
  public StatementOrders(
      EntityClient asking,
      ComponentRegistry registry,
      ActorRef<NodeAgent.Command> agent,
      Predicate<List<RevokedNode>> revoked,
      VersionGate gate) {
    this.asking = asking;
    this.registry = registry;
    this.agent = agent;
    this.revoked = revoked;
    this.gate = gate;
    this.releases = new ReleaseOrders(asking);
  }

  public Outcome append(byte[] statement, Cause cause) {
    Optional<Outcome.Refused> tooNew = gate.refusal(statement);
    if (tooNew.isPresent()) {
      return tooNew.get();
    }
    ReleaseLogReply reply;
    boolean removesThisNode;
    try {
      List<RevokedNode> expelled = revokedAfter(statement);
      removesThisNode = !expelled.isEmpty() && expel(expelled);
      reply =
          asking.order(
              expelled.isEmpty() ? EntityClient.TRIES : EntityClient.TRIES_AFTER_EXPULSION,
              ReleaseLogActor.KEY,
              ReleaseLogActor.ID,
              (ActorRef<ReleaseLogReply> replyTo) ->
                  new ReleaseLogCommand.Append(statement, cause, replyTo));
    } catch (UnavailableException e) {
      return new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
    return switch (reply) {
      case ReleaseLogReply.Appended(long index, var head, boolean fresh) -> {
        var read = new NodeAgent.Command.ReadReleases(new LogHead(head.lastIndex(), head.root()));
        if (removesThisNode) {
          CompletableFuture.delayedExecutor(ANSWER_TIME.toMillis(), TimeUnit.MILLISECONDS)
              .execute(() -> agent.tell(read));
        } else {
          agent.tell(read);
        }
        boolean known = removesThisNode || KnownLog.await(registry, index) || registry.obeys(index);
        String policy =
            publication(index)
                .flatMap(
                    release ->
                        releases.outlook(release.component(), release.version(), barrier(release)))
                .orElse(null);
        yield Outcome.done(
            Long.toString(index),
            new AppendedStatementFacts(
                index,
                fresh,
                head.root().hex(),
                known,
                known ? null : registry.waitsFor(),
                policy));
      }
      case ReleaseLogReply.Refused(String reason, String text) ->
          new Outcome.Refused(reasonOf(reason), reason + ": " + text);
      case ReleaseLogReply.TreeHead head ->
          throw new IllegalStateException("an append was answered with " + head);
      case ReleaseLogReply.Statements _, ReleaseLogReply.Outlines _ ->
          throw new IllegalStateException("an append was answered with statements");
    };
  }

  /** All revoked nodes if this is a valid statement that adds one; otherwise none. */
  private List<RevokedNode> revokedAfter(byte[] statement) {
    ReleaseLog log = registry.verified();
    if (statement.length <= SignedStatement.MAX_BYTES
        && log.append(new SignedStatement(statement)) instanceof AppendResult.Appended appended
        && appended.log().revokedNodes().size() > log.revokedNodes().size()) {
      return appended.log().revokedNodes();
    }
    return List.of();
  }

  /**
   * Expels the revoked nodes before the statement is appended, since one of them may host the
   * release log's entity and refuse to write it. The root's signature is enough for that, and the
   * entity then moves.
   *
   * @return whether this node is among them; it stays until it has answered
   */
  private boolean expel(List<RevokedNode> nodes) {
    asking.refuseWithoutJournal();
    return revoked.test(nodes);
  }

  private Optional<Publication> publication(long index) {
    return registry.verified().entriesFrom(index, 1).stream()
        .findFirst()
        .flatMap(LogEntry::publication);
  }

  private Optional<Release.Bound> barrier(Publication is) {
    return registry.verified().release(is.component(), is.version()).flatMap(Release::barredBy);
  }

  private static Outcome.Reason reasonOf(String reason) {
    return switch (reason) {
      case "VERSION_TAKEN" -> Outcome.Reason.CONFLICT;
      case "UNKNOWN_RELEASE" -> Outcome.Reason.NOT_FOUND;
      case "UNAVAILABLE" -> Outcome.Reason.UNAVAILABLE;
      case "LOG_FULL" -> Outcome.Reason.OVERLOADED;
      case "MALFORMED", "MANIFEST_MISMATCH", "TOO_LARGE" -> Outcome.Reason.INVALID;
      default -> Outcome.Reason.FORBIDDEN;
    };
  }
}
