package io.mycelium.consensus.bft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Counts the verified votes of recent rounds, and finds members that vote twice. */
final class VoteCounter {
  /** Votes of rounds further from the current one are ignored. */
  private static final int MAX_DISTANCE = 16;

  private record Vote(Ballot ballot, Votes.Signed signed) {}

  private final int quorum;
  private final NavigableMap<Long, Map<Integer, Vote>> rounds = new TreeMap<>();

  VoteCounter(int quorum) {
    this.quorum = quorum;
  }

  /** Counts the first vote of each member in a round, and returns the conflicts with those. */
  List<Notice> add(Votes votes, long currentRound) {
    rounds.headMap(currentRound - MAX_DISTANCE).clear();
    if (Math.abs(votes.round() - currentRound) > MAX_DISTANCE) {
      return List.of();
    }
    Map<Integer, Vote> cast = rounds.computeIfAbsent(votes.round(), _ -> new TreeMap<>());
    List<Notice> conflicts = new ArrayList<>();
    for (Votes.Signed signed : votes.signatures()) {
      Vote first = cast.putIfAbsent(signed.member(), new Vote(votes.ballot(), signed));
      if (first != null && !first.ballot().equals(votes.ballot())) {
        conflicts.add(
            new Notice.Equivocation(
                signed.member(),
                first.ballot(),
                first.signed().signature(),
                votes.ballot(),
                signed.signature()));
      }
    }
    return conflicts;
  }

  Optional<Votes> certificate(Ballot ballot) {
    List<Votes.Signed> signatures =
        rounds.getOrDefault(ballot.round(), Map.of()).values().stream()
            .filter(vote -> vote.ballot().equals(ballot))
            .map(Vote::signed)
            .toList();
    return signatures.size() < quorum
        ? Optional.empty()
        : Optional.of(new Votes(ballot, signatures));
  }
}
