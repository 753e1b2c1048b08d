package io.mycelium.consensus.bft;

import io.mycelium.consensus.trust.Evidence;
import io.mycelium.consensus.trust.MissedRounds;
import io.mycelium.consensus.trust.TrustCalculator;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The JSON results of the operations. */
final class Results {
  private Results() {}

  static Map<String, Object> certified(Certificate certificate, Epoch epoch) {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("index", certificate.index());
    result.put("group", epoch.group());
    result.put("epoch", epoch.number());
    result.put("signatures", certificate.receipt().proof().votes().signatures().size());
    result.put("tolerance", tolerance(epoch));
    return result;
  }

  static String tolerance(Epoch epoch) {
    return epoch.faults() == 0
        ? "no fault is tolerated: that takes 4 members, and the group has %d"
            .formatted(epoch.size())
        : "%d of %d members may be silent or lie".formatted(epoch.faults(), epoch.size());
  }

  /** The ledger of the highest checkpoint among the answers. */
  static Optional<Ledger> newest(List<MemberCalls.Answer> answers) {
    return answers.stream()
        .flatMap(answer -> Stream.ofNullable(answer.status()))
        .map(ReplicaStatus::committed)
        .max(Comparator.comparingLong(checkpoint -> checkpoint.header().height()))
        .map(Checkpoint::ledger);
  }

  static Map<String, Object> status(Epoch epoch, List<MemberCalls.Answer> answers) {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("group", epoch.group());
    result.put("epoch", epoch.number());
    result.put("tolerance", tolerance(epoch));
    result.put("quorum", epoch.quorum());
    result.put("answering", answers.stream().filter(answer -> answer.status() != null).count());
    newest(answers).ifPresent(ledger -> result.put("values", ledger.count()));
    result.put("members", answers.stream().map(Results::member).toList());
    return result;
  }

  private static Map<String, Object> member(MemberCalls.Answer answer) {
    Map<String, Object> member = new LinkedHashMap<>();
    ReplicaStatus status = answer.status();
    member.put("node", answer.node().value());
    member.put("state", status == null ? "silent" : "running");
    if (status == null) {
      member.put("problem", answer.problem());
      return member;
    }
    member.put("round", status.round());
    member.put("values", status.committed().ledger().count());
    member.put("block", status.committed().header().id().toString());
    member.put("rejectedMessages", status.rejected());
    if (status.rejected() > 0) {
      member.put("lastRejection", "%.300s".formatted(status.lastRejection()));
    }
    return member;
  }

  static Map<String, Object> scores(Epoch epoch, Ledger ledger) {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("group", epoch.group());
    result.put("epoch", epoch.number());
    result.put(
        "nodes", ledger.evidence(epoch).stream().map(each -> score(epoch, ledger, each)).toList());
    return result;
  }

  private static Map<String, Object> score(Epoch epoch, Ledger ledger, Evidence evidence) {
    TrustCalculator trust = ledger.trust(epoch);
    Map<String, Object> node = new LinkedHashMap<>();
    node.put("node", evidence.node().value());
    node.put("score", rounded(trust.score(evidence)));
    node.put("member", epoch.positionOf(evidence.node()) >= 0);
    node.put("leads", ledger.leaders(epoch).contains(evidence.node()));
    MissedRounds missed = evidence.missed();
    node.put("missedRounds", missed.count());
    if (missed.count() > 0) {
      node.put("missedWeight", rounded(missed.weightAt(trust.nowMs())));
      node.put("lastMissed", Instant.ofEpochMilli(missed.lastMs()).toString());
    }
    node.put("reputation", trust.reputation(evidence));
    node.put("lowRatings", evidence.ratings().stream().map(percent -> percent / 100.0).toList());
    ledger
        .conviction(evidence.node())
        .ifPresent(each -> node.put("equivocation", equivocation(each)));
    return node;
  }

  private static Map<String, Object> equivocation(Ledger.Conviction conviction) {
    Notice.Equivocation proof = conviction.proof();
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("epoch", conviction.epoch());
    result.put("round", proof.first().round());
    result.put(
        "blocks", List.of(proof.first().block().toString(), proof.second().block().toString()));
    result.put(
        "signatures",
        List.of(proof.firstSignature().toString(), proof.secondSignature().toString()));
    return result;
  }

  private static double rounded(double value) {
    return Math.round(value * 1000) / 1000.0;
  }
}
