package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.JoinClient;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.persistence.cassandra.CassandraServer;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A founder on the embedded journal keeps its workers and join tokens wherever the journal goes.
 */
@Tag("machines")
final class EmbeddedFounderEndToEnd {
  private static final URI FOUNDER = URI.create("https://127.0.0.22:7480");

  private final Path temp;
  private final Program first;
  private final Program second;

  EmbeddedFounderEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.first = new Program(temp, "first");
    this.second = new Program(temp, "second");
  }

  @AfterEach
  void stop() throws Exception {
    for (Program machine : List.of(first, second)) {
      if (WardenClient.find(machine.data()).isPresent()) {
        machine.done("down");
      }
    }
    first.assertNoOrphan();
  }

  @Test
  void backup_ofTheEmbeddedJournal_keepsWorkersAndTokens() throws Exception {
    JoinToken token = foundWithAWorker();
    assertThat(first.done("status")).contains("single point of failure");
    String backup = temp.resolve("backup").toString();
    first.done("backup", backup);
    first.done("down");

    second.done("restore", backup);
    second.done("journal", "end-hold");
    second.done("up", "--detach");

    assertThat(names(second)).containsExactly("node-1", "worker-1");
    assertThat(join("next", token)).isEqualTo("worker-2");
  }

  @Test
  void migration_andABackupOfCassandra_keepWorkersAndTokens() throws Exception {
    JoinToken token = foundWithAWorker();
    first.done("down");
    first.done("journal", "migrate", "--to", CassandraServer.shared().newJournal());
    first.done("up", "--detach");
    assertThat(names(first)).containsExactly("node-1", "worker-1");
    assertThat(first.done("status")).doesNotContain("single point of failure");
    assertThat(join("next", token)).isEqualTo("worker-2");

    String backup = temp.resolve("backup").toString();
    first.done("backup", backup);
    first.done("down");
    second.done("restore", backup);
    assertThat(second.refused("up", "--detach")).contains("last ran on PostgreSQL or Cassandra");
    first.done(
        "restore", backup, "--journal", CassandraServer.shared().newJournal(), "--journal-only");
    first.done("journal", "end-hold");
    first.done("up", "--detach");

    assertThat(names(first)).containsExactly("node-1", "worker-1", "worker-2");
    assertThat(join("last", token)).isEqualTo("worker-3");
  }

  private JoinToken foundWithAWorker() throws Exception {
    assertThat(first.done("up", "--advertise", FOUNDER.getHost(), "--detach"))
        .contains("READY node-1", "join %s --token-file token --worker".formatted(FOUNDER));
    JoinToken token =
        JoinToken.parse(first.done("join-token", "create", "--worker", "--uses", "3"));
    assertThat(join("worker", token)).isEqualTo("worker-1");
    return token;
  }

  private String join(String directory, JoinToken token) {
    return new JoinClient(temp.resolve(directory), token, "", InstantSource.system())
        .join(FOUNDER, null, null, false)
        .name();
  }

  private static List<String> names(Program machine) {
    return FleetMember.readCopy(machine.data().resolve("nodes/node-1")).stream()
        .map(FleetMember::name)
        .toList();
  }
}
