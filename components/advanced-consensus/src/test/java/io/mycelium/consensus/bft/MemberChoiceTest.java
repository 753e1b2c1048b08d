package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemberChoiceTest {
  private static final List<Member> ALL = SimulatedGroup.members(5, SimulatedGroup.DIGESTS);
  private static final List<Member> FOUR = ALL.subList(0, 4);

  /** One letter for each node: a sclerotium, a rhizomorph, or a dash for one that is missing. */
  private static List<Member> choice(String nodes, List<Member> withKeys, int reviews) {
    List<Members.Member> fleet =
        IntStream.range(0, nodes.length())
            .filter(i -> nodes.charAt(i) != '-')
            .mapToObj(
                i ->
                    new Members.Member(
                        SimulatedGroup.node(i),
                        nodes.charAt(i) == 's'
                            ? Members.Kind.DYNAMIC_SCLEROTIUM
                            : Members.Kind.RHIZOMORPH,
                        "",
                        true,
                        0.5))
            .toList();
    Map<NodeId, Member> keys =
        withKeys.stream().collect(Collectors.toMap(Member::node, member -> member));
    MemberChoice choice = new MemberChoice();
    List<Member> chosen = List.of();
    for (int i = 0; i < reviews; i++) {
      chosen = choice.review(FOUR, fleet, keys);
    }
    return chosen;
  }

  @Test
  void members_followPromotionAndDemotion_onceThoseAreSteady() {
    assertThat(choice("sssss", ALL, 2)).isEmpty();
    assertThat(choice("sssss", ALL, 3)).isEqualTo(ALL);
    assertThat(choice("sssrr", ALL, 3)).isEqualTo(ALL.subList(0, 3));
  }

  @Test
  void missingMember_keepsItsSeat_untilItIsReplaced() {
    assertThat(choice("-sssr", ALL, 3)).isEmpty();
    assertThat(choice("-ssss", ALL, 3)).isEqualTo(ALL.subList(1, 5));
  }

  @Test
  void missingMember_losesItsSeat_ifTheNextEpochWouldNeedItsVote() {
    assertThat(choice("-srrr", ALL, 3)).isEqualTo(ALL.subList(1, 2));
  }

  @Test
  void newSclerotium_withoutAKey_isAwaitedForALimitedTime() {
    assertThat(choice("rssss", FOUR, MemberChoice.PATIENT_REVIEWS)).isEmpty();
    assertThat(choice("rssss", FOUR, MemberChoice.PATIENT_REVIEWS + 1))
        .isEqualTo(ALL.subList(1, 4));
  }
}
