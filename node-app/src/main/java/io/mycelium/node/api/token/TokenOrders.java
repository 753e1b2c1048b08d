package io.mycelium.node.api.token;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenCommand;
import io.mycelium.actors.token.TokenHash;
import io.mycelium.actors.token.TokenReply;
import io.mycelium.actors.token.TokenState;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.SecurityApi.TokenFacts;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.node.api.RemoteApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the fleet's tokens, and keeps this machine's copy of them current. */
public final class TokenOrders implements RemoteApi.TokenControl {
  private static final Logger LOG = LoggerFactory.getLogger(TokenOrders.class);
  private static final long NO_REVISION = -1;

  private final EntityClient asking;
  private final FleetTokens file;
  private final SecureRandom random;
  private final ReentrantLock refreshing = new ReentrantLock();
  private volatile Set<String> revoked = Set.of();
  private volatile TokenReply.Current last = new TokenReply.Current(List.of(), NO_REVISION);

  /** Orders of a node whose machine has this copy. */
  public TokenOrders(
      Entities entities, JournalReader journal, FleetTokens file, SecureRandom random) {
    this.asking = new EntityClient(entities, journal);
    this.file = file;
    this.random = random;
  }

  /**
   * Merges the copy with the fleet's list, in one try and with one request at a time. The copy
   * stays in use while the fleet can't be asked. Blocks.
   */
  public void refresh() {
    try {
      if (!refreshing.tryLock(EntityClient.ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
      try {
        var _ =
            synchronise(
                merge ->
                    EntityClient.answer(asking.once(TokenActor.KEY, TokenActor.ID, merge))
                        .orElseThrow(() -> new WardenException("their entity did not answer")));
      } finally {
        refreshing.unlock();
      }
    } catch (WardenException e) {
      LOG.debug("the API's tokens were not refreshed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether the fleet has dropped a token, which a copy that can't be written still has. */
  public boolean isRevoked(ApiToken token) {
    return revoked.contains(token.sha256());
  }

  private List<ApiToken> synchronise(
      Function<Function<ActorRef<TokenReply>, TokenCommand>, TokenReply> ask) {
    FleetTokens.Copy copy = file.copy();
    TokenReply.Current known = last;
    // An idle node sends and receives no list.
    boolean same = copy.revoked().isEmpty() && copy.valid().equals(tokens(known));
    List<TokenHash> own = same ? List.of() : copy.valid().stream().map(TokenOrders::hash).toList();
    long revision = same ? known.revision() : NO_REVISION;
    TokenReply reply =
        ask.apply(
            replyTo ->
                new TokenCommand.Merge(
                    own, copy.revoked(), revision, TokenActor.FROM_DIRECTORY, replyTo));
    if (!(reply instanceof TokenReply.Current current)) {
      return copy.valid();
    }
    last = current;
    Set<ApiToken> valid = Set.copyOf(tokens(current));
    revoked =
        copy.valid().stream()
            .filter(each -> !valid.contains(each))
            .map(ApiToken::sha256)
            .collect(Collectors.toSet());
    file.replace(copy, tokens(current));
    return tokens(current);
  }

  private List<ApiToken> current() {
    return synchronise(merge -> asking.untilAnswered(TokenActor.KEY, TokenActor.ID, merge));
  }

  @Override
  public List<Principal> list() {
    return current().stream().map(ApiToken::principal).toList();
  }

  @Override
  public Outcome create(Principal owner, Principal who) {
    List<ApiToken> before = current();
    try {
      FleetTokens.requireNew(before, owner.name());
    } catch (WardenException e) {
      boolean taken =
          before.stream().anyMatch(each -> each.principal().name().equals(owner.name()));
      return refused(taken ? Outcome.Reason.CONFLICT : Outcome.Reason.INVALID, e);
    }
    return issue(
        owner,
        Cause.of(who.name(), "token-create"),
        "another token was created at the same time; try again");
  }

  /** Creates the token of a person whom the provider has vouched for. */
  public Outcome logIn(Principal person) {
    return issue(
        person,
        Cause.of(person.name(), "login"),
        "the fleet has its limit of %d logins; wait until one ends, or lower mycelium.oidc.login-ttl"
            .formatted(TokenState.MAX_LOGINS));
  }

  private Outcome issue(Principal owner, Cause cause, String whyNot) {
    String text = FleetTokens.newText(random);
    ApiToken token = new ApiToken(owner, ApiToken.hash(text));
    return order(List.of(hash(token)), List.of(), cause).contains(token)
        ? Outcome.done(owner.name(), new TokenFacts.Created(text))
        : new Outcome.Refused(Outcome.Reason.CONFLICT, whyNot);
  }

  @Override
  public Outcome revoke(String name, Principal who) {
    List<ApiToken> before = current();
    List<ApiToken> named;
    try {
      named = FleetTokens.revocable(before, name);
    } catch (WardenException e) {
      boolean known = before.stream().anyMatch(each -> each.principal().name().equals(name));
      return refused(known ? Outcome.Reason.CONFLICT : Outcome.Reason.NOT_FOUND, e);
    }
    var _ =
        order(
            List.of(),
            named.stream().map(ApiToken::sha256).toList(),
            Cause.of(who.name(), "token-revoke"));
    return Outcome.done(name, new TokenFacts.Revoked(true));
  }

  /** The list after the change; the copy has it too, unless the fleet has stopped answering. */
  private List<ApiToken> order(List<TokenHash> added, List<String> revoked, Cause cause) {
    TokenReply reply =
        asking.order(
            TokenActor.KEY,
            TokenActor.ID,
            (ActorRef<TokenReply> replyTo) ->
                new TokenCommand.Merge(added, revoked, NO_REVISION, cause, replyTo));
    refresh();
    return tokens((TokenReply.Current) reply);
  }

  private static Outcome refused(Outcome.Reason reason, WardenException why) {
    return new Outcome.Refused(reason, String.valueOf(why.getMessage()));
  }

  private static TokenHash hash(ApiToken token) {
    Principal owner = token.principal();
    return new TokenHash(
        owner.name(),
        owner.role().name(),
        token.sha256(),
        owner.components(),
        owner.expires().isEmpty() ? null : Instant.parse(owner.expires()));
  }

  private static List<ApiToken> tokens(TokenReply.Current list) {
    return list.tokens().stream()
        .map(
            each ->
                new ApiToken(
                    new Principal(
                        each.name(),
                        Role.valueOf(each.role()),
                        each.components(),
                        Objects.toString(each.expires(), "")),
                    each.sha256()))
        .toList();
  }
}
