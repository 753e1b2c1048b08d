package io.mycelium.consensus.bft;

import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides, once a second, who should be the members of the group. */
final class MemberChoice {
  /** For how many reviews a choice must hold; a restarted node's role is wrong for a moment. */
  static final int STEADY_REVIEWS = 2;

  /** For how many reviews it waits for the key of a sclerotium, so that one change is enough. */
  static final int PATIENT_REVIEWS = 15;

  private List<Member> last = List.of();
  private int steadyFor;
  private int incompleteFor;

  static boolean isSclerotium(Members.Member node) {
    return node.kind() == Members.Kind.DEDICATED_SCLEROTIUM
        || node.kind() == Members.Kind.DYNAMIC_SCLEROTIUM;
  }

  /** The next members; empty if the current ones should stay for now. */
  List<Member> review(List<Member> current, List<Members.Member> fleet, Map<NodeId, Member> keys) {
    boolean isIncomplete =
        fleet.stream()
            .anyMatch(
                node -> isSclerotium(node) && node.reachable() && !keys.containsKey(node.node()));
    incompleteFor = isIncomplete ? incompleteFor + 1 : 0;
    List<Member> wanted = wanted(current, fleet, keys);
    steadyFor = wanted.equals(last) ? steadyFor + 1 : 0;
    last = wanted;
    boolean waits =
        steadyFor < STEADY_REVIEWS || (isIncomplete && incompleteFor <= PATIENT_REVIEWS);
    return waits || wanted.equals(current) ? List.of() : wanted;
  }

  /**
   * The sclerotia that have a key. A member that is missing from the fleet keeps its seat until a
   * new sclerotium takes it, so that a crash does not shrink the quorum.
   */
  private static List<Member> wanted(
      List<Member> current, List<Members.Member> fleet, Map<NodeId, Member> keys) {
    Set<NodeId> seated = current.stream().map(Member::node).collect(Collectors.toSet());
    Set<NodeId> known = fleet.stream().map(Members.Member::node).collect(Collectors.toSet());
    List<Member> present =
        fleet.stream()
            .filter(
                node -> isSclerotium(node) && (node.reachable() || seated.contains(node.node())))
            .flatMap(node -> Stream.ofNullable(keys.get(node.node())))
            .toList();
    long newcomers = present.stream().filter(member -> !seated.contains(member.node())).count();
    Stream<Member> missing =
        current.stream().filter(member -> !known.contains(member.node())).skip(newcomers);
    List<Member> all = sorted(Stream.concat(present.stream(), missing));
    if (present.isEmpty() || all.equals(current)) {
      return current;
    }
    // A new epoch must be able to commit without the missing members.
    return present.size() < Epoch.quorumOf(all.size()) ? sorted(present.stream()) : all;
  }

  private static List<Member> sorted(Stream<Member> members) {
    return members.limit(Epoch.MAX_MEMBERS).sorted(Comparator.comparing(Member::node)).toList();
  }
}
