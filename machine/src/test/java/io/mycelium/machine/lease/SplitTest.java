package io.mycelium.machine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.mycelium.cluster.ClusterProfile;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SplitTest {
  private static final Map<String, Split.Stage> STAGES =
      Map.of("+", Split.Stage.JOINING, "-", Split.Stage.LEAVING, "x", Split.Stage.EXITING);

  /** Members are letters, with a sign unless they are up. In "ab", a can't reach b. */
  private static Split<Character> split(String members, String... rounds) {
    SequencedMap<Character, Split.Stage> stages = new LinkedHashMap<>();
    for (String member : members.split(" ", -1)) {
      stages.put(member.charAt(0), STAGES.getOrDefault(member.substring(1), Split.Stage.UP));
    }
    Split<Character> split = new Split<>(stages, Set.of(), Map.of());
    for (String reports : rounds) {
      split =
          split.next(
              stages,
              Stream.of(reports.split(" ", -1))
                  .filter(report -> !report.isEmpty())
                  .map(report -> new Split.Report<>(report.charAt(0), report.charAt(1)))
                  .collect(Collectors.toSet()));
    }
    return split;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one is silent                  | a b c       | ba ca             | a  | true  | false
          it is cut off itself           | a b c       | ab ac             | bc | false | false
          a bad link                     | a b c       | ac ca             | c  | true  | true
          the report of a silent one     | a b c       | ac ca ba          | a  | true  | true
          two bad links of one member    | a b c d e   | ab ba ac ca       | a  | true  | true
          two bad links                  | a b c d e   | ab ba cd dc       | bd | true  | true
          a bad link and a silent one    | a b c d e   | ab ba ae be ce de | be | true  | true
          the same without a majority    | a b c       | ab ba ac bc       | bc | false | true
          the half with the lowest       | a b c d     | ab ac db dc       | bc | true  | false
          the other half                 | a b c d     | ba ca bd cd       | ad | false | false
          few watch many that are silent | a b c d e   | ad ae             | de | true  | false
          a joining one has a bad link   | a+ b c      | ab ba             | a  | true  | false
          only the joining one knows     | a+ b c      | ab                | a  | true  | false
          joining ones may be up         | a b c d+ e+ | ac ad ae          | cde| false | false
          a leaving one may be gone      | a b- c      | ca ba             | a  | false | false
          one that has left              | ax b c      | ba bc             | ac | true  | false
          the report of a downed one     | b c         | ac ca ba          | '' | true  | false
          """)
  void losers_leaveMembersThatReachEachOther(
      String what, String members, String reports, String losers, boolean goesOn, boolean dispute) {
    Split<Character> split = split(members, reports);

    assertThat(split.losers().stream().map(String::valueOf).sorted().collect(Collectors.joining()))
        .as(what)
        .isEqualTo(losers);
    assertThat(split.canGoOnWithout(split.losers())).isEqualTo(goesOn);
    assertThat(split.isDisputed(split.losers())).isEqualTo(dispute);
  }

  @Test
  void member_whoseLinksReturnOneByOne_givesWay_untilAllHaveReturned() {
    assertThat(split("a b c", "ba ca", "ac ca").losers()).containsExactly('a');
    assertThat(split("a b c", "ba ca", "", "ac ca").losers()).containsExactly('c');
  }

  @Test
  void onlyALoser_needsAnswersOfItsRivals() {
    Split<Character> link = split("a b c", "ac ca");

    assertThat(link.winnersOver('c', link.losers())).containsExactly('a');
    assertThat(link.winnersOver('a', link.losers())).isEmpty();
    assertThat(link.winnersOver('b', link.losers())).isEmpty();
  }

  @Test
  void settings_delayPekkosResolver_butNotTheLease() {
    Config member = SplitResolver.settings(ClusterProfile.LAN.member("127.0.0.1", 0, "a"));

    assertThat(member.getDuration("pekko.cluster.split-brain-resolver.stable-after"))
        .isEqualTo(Duration.ofSeconds(50));
    assertThat(LeaseRules.length(member)).isEqualTo(Duration.ofSeconds(13));
  }
}
