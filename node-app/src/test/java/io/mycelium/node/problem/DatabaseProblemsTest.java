package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Problem;
import io.mycelium.persistence.JournalSpace.Health;
import io.mycelium.persistence.postgres.PostgresUrl;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DatabaseProblemsTest {
  private static DatabaseProblems at(String address) {
    return new DatabaseProblems("node-1", PostgresUrl.parse("postgresql://" + address, Map.of()));
  }

  @Test
  void storedAddress_beyondLoopback_isListedUntilItHasAMode() {
    assertThat(at("db/fleet").current())
        .extracting(Problem::id)
        .containsExactly("journal-unsafe:identity/node-1");
    assertThat(at("db/fleet?sslmode=prefer").current()).isEmpty();
    assertThat(at("localhost/fleet").current()).isEmpty();
  }

  @Test
  void databaseThatMayLoseWrites_isListedThroughAnOutage_untilItIsDurable() {
    DatabaseProblems problems = at("localhost/fleet");
    problems.judge(new Health(true, false, "fsync is off"));
    problems.judge(new Health(false, false, "no answer"));
    assertThat(problems.current()).extracting(Problem::says).containsExactly("fsync is off");

    problems.judge(new Health(true, true, "safe"));
    assertThat(problems.current()).isEmpty();
  }
}
