package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.persistence.cassandra.CassandraServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The two machines that a release stored start on the dump of their keyspace. */
@Tag("upgrade")
final class ReleasedMachinesEndToEnd {
  private final Path temp;
  private final Program founder;
  private final Program joined;

  ReleasedMachinesEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.founder = new Program(temp, "fleet");
    this.joined = new Program(temp, "joined");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    joined.run("down");
    founder.run("down");
    founder.assertNoOrphan();
  }

  @ParameterizedTest
  @MethodSource(Samples.AFTER_THE_FIRST)
  void machines_ofARelease_formTheirFleetAndAnswerAsBefore(Path release) throws Exception {
    Samples.unzip(release.resolve("machines.zip"), temp);
    String journal = CassandraServer.shared().newAddress();
    KeyspaceDump.load(temp.resolve("keyspace.cql"), journal);

    Path output = temp.resolve("joined.txt");
    Process second = joined.start(output, "up", "--journal", journal, "--detach");
    founder.done("up", "--journal", journal, "--detach");
    int code = second.waitFor();
    assertThat(code).as(Files.readString(output)).isZero();

    Samples.assertAnswers(release.resolve("machines-answers.txt"), new Surface(temp), "");
  }

  /** A member of 0.2.0 would not notice the move, and start on the old store. */
  @Test
  void migration_whileAMemberLastRanAnOlderVersion_isRefused() throws Exception {
    Samples.unzip(Program.HOME.resolve("compatibility/0.2.0/machines.zip"), temp);
    String journal = CassandraServer.shared().newAddress();
    KeyspaceDump.load(temp.resolve("keyspace.cql"), journal);
    Path connection = founder.data().resolve("journal/journal.connection");
    Files.writeString(
        connection,
        Files.readString(connection).replaceFirst("cassandra=.*", "cassandra=" + journal));

    String target = CassandraServer.shared().newJournal();
    assertThat(founder.refused("journal", "migrate", "--to", target))
        .contains("but node-2 last ran an older one");
  }
}
