package io.mycelium.node.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.cli.RootCommand;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import io.mycelium.machine.identity.DirectoryOrigin;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.JoinClient;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.join.Roster;
import io.mycelium.persistence.MemoryRecords;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaveOfACopyTest {
  private static final InstantSource CLOCK = InstantSource.system();

  private static void join(Path founder, Path worker) throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(founder, CLOCK, random);
    fleet.admit("node-1", CLOCK, random);
    MemoryRecords store = new MemoryRecords();
    AdmittingNode member = new AdmittingNode(fleet, store, new Roster(store, _ -> false), CLOCK);
    try {
      JoinTokenOrder order = new JoinTokenOrder(60, 1, "", false, true, null, null);
      JoinToken token = member.admission().newToken();
      var _ = member.admission().tokens().create(token.secret(), order, "admin");
      var _ = new JoinClient(worker, token, "", CLOCK).join(member.url(), null, null, true);
    } finally {
      member.close();
    }
  }

  @Test
  void leave_inACopyOfAStoppedWorker_isRefused(@TempDir Path temp) throws IOException {
    Path original = temp.toRealPath().resolve("original");
    Path copy = temp.resolve("copy");
    join(temp.resolve("founder"), original);
    // The first start of a warden notes the place.
    Path ports = Files.createDirectories(original.resolve("ports"));
    Files.writeString(ports.resolve("directory.path"), original.toString());
    copy(original, copy);

    assertThat(leave(copy)).contains("is a copy of " + original, "leave --data " + original);
  }

  @Test
  void leave_inACopyWhoseOriginalIsOutOfSight_needsForce(@TempDir Path temp) throws IOException {
    Path original = temp.resolve("original");
    Path copy = temp.resolve("copy");
    join(temp.resolve("founder"), original);
    DirectoryOrigin.of(original).recordOnce();
    copy(original, copy);
    DirectoryOrigin.of(copy).recordOnce();
    Path renamed = Files.move(original, temp.resolve("renamed"));
    Path otherMachine = Files.writeString(temp.resolve("machine-id"), "of a cloned disk");

    assertThat(leave(copy)).contains("was copied", "--force");
    assertThat(leave(copy, "--force")).contains("no member lets");
    assertThat(leave(renamed)).contains("no member lets");
    assertThat(new DirectoryOrigin(renamed, otherMachine).isElsewhere()).isTrue();
  }

  private static void copy(Path original, Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, copy.resolve(original.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  private static String leave(Path data, String... options) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    String[] leave =
        Stream.concat(Stream.of("leave", "--data", data.toString()), Stream.of(options))
            .toArray(String[]::new);
    RootCommand.commandLineFor(leave).setOut(writer).setErr(writer).execute(leave);
    return output.toString();
  }
}
