package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JournalMoveTest {
  private static String refusal(String to) {
    return new JournalMove("1", to, "node-1", true, 7).refusal();
  }

  @Test
  void remedy_quotesAnAddressThatAShellWouldChange() {
    assertThat(refusal("cassandra://db:9042/fleet")).contains("--to cassandra://db:9042/fleet'");
    assertThat(refusal("postgresql://a@db:5432/a?schema=b&sslmode=require"))
        .contains("--to \"postgresql://a@db:5432/a?schema=b&sslmode=require\"'");
    assertThat(refusal("cassandra://[::1]:9042/fleet"))
        .contains("--to \"cassandra://[::1]:9042/fleet\"'");
  }

  @Test
  void remedy_sendsNoOtherMemberToAnEmbeddedJournal() {
    assertThat(refusal(JournalMigration.EMBEDDED))
        .contains("embedded journal of node-1", "in a database again")
        .doesNotContain("--to embedded");
  }
}
