package io.mycelium.node.problem;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenEvent;
import io.mycelium.actors.token.TokenHash;
import io.mycelium.actors.token.TokenState;
import io.mycelium.audit.retention.Retained;
import io.mycelium.fleet.api.Principal;
import io.mycelium.machine.settings.ProblemTimes;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the API tokens that expired without a successor. The fleet deletes them, so only its events
 * have them. Thread-safe; calls block.
 */
public final class ExpiredTokens {
  private static final String ENTITY = Retained.prefixOf(TokenActor.KEY) + TokenActor.ID;

  private final JournalReader journal;

  /** The newest token of each name, unless it was revoked. */
  private final Map<String, TokenHash> newest = new TreeMap<>();

  private long base;
  private long read;

  /** Reads this journal. */
  public ExpiredTokens(JournalReader journal) {
    this.journal = journal;
  }

  /** The problems of the tokens that expired after {@code accepted}. */
  public synchronized List<Finding> find(Instant accepted, Instant now) {
    catchUp();
    List<Finding> found = new ArrayList<>();
    for (TokenHash token : newest.values()) {
      Instant end = token.expires();
      if (end != null && end.isAfter(accepted) && !end.isAfter(now)) {
        Expiries.of(
                "token/" + token.name(),
                end,
                now,
                () -> Optional.of(end),
                "create it again under this name, and give it to its users; or "
                    + ProblemTimes.accepting(end))
            .ifPresent(found::add);
      }
    }
    return found;
  }

  private void catchUp() {
    Audited<TokenState> start = Retained.start(journal, ENTITY, TokenState.EMPTY);
    if (start.sequenceNr() != base) {
      base = start.sequenceNr();
      read = base;
      newest.clear();
      start.state().valid().forEach(this::add);
    }
    journal.forEach(
        ENTITY,
        read + 1,
        row -> {
          apply(TokenActor.EVENTS.decode(row.envelope().payload()));
          read = row.sequenceNr();
        });
  }

  private void apply(TokenEvent event) {
    switch (event) {
      case TokenEvent.Created(var name, var role, var sha256, var components, var expires) ->
          add(new TokenHash(name, role, sha256, components, expires));
      case TokenEvent.Revoked revoked ->
          newest.values().removeIf(token -> token.sha256().equals(revoked.sha256()));
      case TokenEvent.Expired _ -> {}
    }
  }

  /** The login of a person is meant to end. */
  private void add(TokenHash token) {
    if (!token.name().startsWith(Principal.PERSON)) {
      newest.put(token.name(), token);
    }
  }
}
