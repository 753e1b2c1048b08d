package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.warden.WardenClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release log beyond the quotas of 64 MiB, with workers that read it in each way. */
@Tag("years")
final class LongReleaseLogEndToEnd {
  private static final String HOST = "127.0.0.116";
  private static final int LARGE_PUBLICATIONS = 160;

  private final Path temp;
  private final Program member;
  private final Program early;
  private final Program late;
  private final Program restored;

  LongReleaseLogEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.member = new Program(temp, "member");
    this.early = new Program(temp, "early");
    this.late = new Program(temp, "late");
    this.restored = new Program(temp, "restored");
  }

  @AfterEach
  void stop() throws Exception {
    for (Program machine : List.of(late, early, member, restored)) {
      if (WardenClient.find(machine.data()).isPresent()) {
        machine.done("down");
      }
    }
    member.assertNoOrphan();
  }

  @Test
  void log_beyondTheOldQuotas_isFollowedSummarizedAndResumed() throws Exception {
    member.done("up", "--advertise", HOST, "--detach");
    Path token = temp.resolve("token");
    Files.writeString(token, member.done("join-token", "create", "--worker", "--uses", "2"));
    join(early, token);
    member.done("release", "import", largeLog().toString());

    member.done("publish", program("old"));
    member.done("publish", program("new"));
    assertThat(run(member, "worker-1", "0.1.1")).contains("new");
    assertThat(Files.size(statements(early, "worker-1"))).isGreaterThan(24 << 20);
    early.done("down");

    member.done("release", "yank", "hello", "0.1.1", "--reason", "broken");
    member.done("release", "summarize");
    member.done("down");
    Path backup = temp.resolve("fleet.backup");
    member.done("backup", backup.toString());
    member.done("up", "--detach");
    assertThat(member.data().resolve("nodes/node-1/node.log"))
        .content()
        .contains("the release log continues from statement");
    join(late, token);

    assertThat(run(member, "worker-2", "*")).contains("old");
    assertThat(Files.size(statements(late, "worker-2"))).isLessThan(1 << 20);
    assertThat(member.done("release", "proof", "bulk", "1.70.0")).contains("bulk@1.70.0");
    assertThat(member.done("get", "releases", "--state", "yanked")).contains("hello@0.1.1");

    for (String save : List.of("first", "second")) {
      spawned(member, "dev", program(save), "--once", "--replace");
    }
    assertThat(member.done("get", "statements", "-o", "json"))
        .contains("and yanks 0.1.2")
        .doesNotContain("hello 0.1.2 gets no new tasks");

    assertThat(run(member, "worker-2", "*")).contains("second");
    late.done("down");
    member.done("down");
    restored.done("restore", backup.toString());
    restored.done("journal", "end-hold");
    restored.done("up", "--detach");
    Path refusal = temp.resolve("refusal.txt");
    assertThat(late.start(refusal, "up", "--detach").waitFor()).isNotZero();
    assertThat(refusal).content().contains("rolled back", "journal accept-restore");
    late.done("down");
    late.done("journal", "accept-restore");
    spawned(late, "up", "--detach");
    assertThat(run(restored, "worker-2", "*")).contains("old");
  }

  private void join(Program worker, Path token) throws Exception {
    spawned(
        worker, "join", "https://" + HOST + ":7480", "--token-file", token.toString(), "--detach");
  }

  private void spawned(Program machine, String... command) throws Exception {
    Path output = Files.createTempFile(temp, "output", ".txt");
    assertThat(machine.start(output, command).waitFor()).as(Files.readString(output)).isZero();
  }

  private static String run(Program fleet, String node, String range) throws Exception {
    await()
        .atMost(Program.LIMIT)
        .until(
            () ->
                FleetMember.readCopy(fleet.data().resolve("nodes/node-1")).stream()
                    .anyMatch(known -> known.name().equals(node)));
    return fleet.done("run", "hello", "main", "--versions", range, "--on", node, "--timeout", "60");
  }

  private static Path statements(Program machine, String node) {
    return new NodeFolders(machine.data().resolve("nodes/" + node))
        .releases()
        .resolve("statements");
  }

  private String program(String says) throws IOException {
    Path folder = Files.createDirectories(temp.resolve("hello"));
    Files.writeString(folder.resolve("main.sh"), "echo " + says);
    Files.writeString(
        folder.resolve("component.yaml"),
        "component: hello\noperations: {main: {command: [sh, main.sh]}}\n");
    return folder.toString();
  }

  /** An export without bundles, in which one key has published large manifests. */
  private Path largeLog() throws IOException {
    SigningKey root = KeyFiles.readPrivate(member.data().resolve("root.key"));
    SigningKey key = SigningKey.generate(new SecureRandom());
    var delegation = new ReleaseStatement.Delegate(new NamePattern("bulk"), key.publicKeys());
    ReleaseLog log =
        ReleaseLog.rootedIn(root.publicKeys())
            .replayed(SignedStatement.sign(delegation, root.id(), root));
    Map<String, Path> files = new TreeMap<>();
    files.put("a.jar", Files.writeString(temp.resolve("a.jar"), "bulk"));
    Path empty = Files.createFile(temp.resolve("empty"));
    IntStream.range(1_000, 1_660).forEach(i -> files.put(i + "x".repeat(232), empty));
    for (int i = 0; i < LARGE_PUBLICATIONS; i++) {
      Path bundle = temp.resolve(i + ".bundle");
      Declaration declared =
          Declaration.of(new ComponentId("bulk"), new Version(1, i, 0, ""), "a.Main", "a");
      var _ = new PreparedBundle(declared, files).sign(key, bundle);
      try (BundleReader reader = BundleReader.open(bundle)) {
        var manifest = ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys());
        log =
            log.replayed(
                SignedStatement.sign(ReleaseStatement.Publish.of(manifest), root.id(), key));
      }
    }
    Path folder = Files.createDirectory(temp.resolve("export"));
    StatementFile.write(log, folder.resolve(StatementFile.NAME));
    return folder;
  }
}
