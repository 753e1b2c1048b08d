package io.mycelium.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.cli.RootCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.software.Nginx;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.Tokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.RepositorySystemSession;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.repository.RepositoryPolicy;
import org.eclipse.aether.resolution.ArtifactRequest;
import org.eclipse.aether.resolution.VersionRangeRequest;
import org.eclipse.aether.supplier.RepositorySystemSupplier;
import org.eclipse.aether.supplier.SessionBuilderSupplier;
import org.eclipse.aether.util.repository.AuthenticationBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Releases that are copied out of a fleet and into one. */
final class ReleaseCopiesTest {
  @TempDir private Path temp;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final FakeFleet fleet = new FakeFleet();

  @SuppressWarnings("NullAway.Init")
  private FleetDirectory directory;

  @SuppressWarnings("NullAway.Init")
  private Path publisher;

  @BeforeEach
  void publish() throws IOException {
    directory = found("fleet");
    publisher = temp.resolve("publisher");
    assertThat(run(fleet, directory, "keys", "generate", publisher.toString())).isZero();
    assertThat(release("delegate", "*", publisher + ".pub")).as(err.toString()).isZero();
    publish("acme.hello", "1.0.0");
    publish("acme.other", "1.0.0");
    assertThat(release("yank", "acme.other", "1.0.0", "--key", publisher + ".key", "--reason", "x"))
        .as(err.toString())
        .isZero();
  }

  private void publish(String name, String version) throws IOException {
    Path file = Files.writeString(temp.resolve(name), name);
    Path bundle = temp.resolve(name + ".bundle");
    BundleWriter.write(
        Declaration.of(new ComponentId(name), Version.parse(version), "acme.Hello", "acme.hello"),
        Map.of("NOTICE", file),
        KeyFiles.readPrivate(Path.of(publisher + ".key")),
        bundle);
    assertThat(release("publish", bundle.toString(), "--key", publisher + ".key"))
        .as(err.toString())
        .isZero();
  }

  private FleetDirectory found(String name) {
    return FleetDirectory.openOrFound(
        temp.resolve(name), InstantSource.system(), new SecureRandom());
  }

  private int release(String... arguments) {
    return run(fleet, directory, Stream.concat(Stream.of("release"), Stream.of(arguments)));
  }

  private int run(FakeFleet asked, FleetDirectory in, String... arguments) {
    return run(asked, in, Stream.of(arguments));
  }

  private int run(FakeFleet asked, FleetDirectory in, Stream<String> arguments) {
    try (HttpApi api =
        HttpApi.start(
            HttpSettings.loopback(0), new Tokens(in.tokens()::all), Routes.over(asked.api()))) {
      List<String> all = arguments.toList();
      CommandLine line = RootCommand.commandLineFor(all.getFirst());
      line.setOut(new PrintWriter(out, true));
      line.setErr(new PrintWriter(err, true));
      Stream<String> where =
          all.getFirst().equals("keys")
              ? Stream.of()
              : Stream.of("--data", in.root().toString(), "--url", api.address().toString());
      return line.execute(Stream.concat(all.stream(), where).toArray(String[]::new));
    }
  }

  private static List<String> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void export_importedByARebuiltFleet_bringsTheSameLogAndTheBundles() throws IOException {
    Path carried = temp.resolve("carried");
    assertThat(release("export", carried.toString())).as(err.toString()).isZero();
    assertThat(files(carried))
        .containsExactly(".releases.lock", "acme.hello-1.0.0.bundle", "releases.log");

    List<String> had = files(directory.source());
    for (String file : had) {
      Files.delete(directory.source().resolve(file));
    }
    FakeFleet rebuilt = new FakeFleet();
    for (int again = 0; again < 2; again++) {
      assertThat(run(rebuilt, directory, "release", "import", carried.toString()))
          .as(err.toString())
          .isZero();
      assertThat(rebuilt.said()).containsExactlyElementsOf(fleet.said());
    }
    assertThat(files(directory.source())).hasSize(1).isSubsetOf(had);
    assertThat(directory.source().resolve(files(directory.source()).getFirst()))
        .hasSameBinaryContentAs(temp.resolve("acme.hello.bundle"));
  }

  @Test
  void import_ofAStatementThatIsRefused_goesOnAndSaysSo() {
    Path carried = temp.resolve("carried");
    assertThat(release("export", carried.toString())).as(err.toString()).isZero();
    byte[] taken = fleet.said().get(1);
    FakeFleet other = new FakeFleet();
    other.statements(
        statement ->
            Arrays.equals(statement, taken)
                ? new Outcome.Refused(Outcome.Reason.CONFLICT, "VERSION_TAKEN: by another")
                : Outcome.done("1", Map.of("index", 1)));

    assertThat(run(other, directory, "release", "import", carried.toString()))
        .isEqualTo(ExitCodes.FAILED);

    assertThat(err.toString()).contains("statement 2 is refused: VERSION_TAKEN: by another");
    List<byte[]> rest = new ArrayList<>(fleet.said());
    rest.remove(1);
    assertThat(other.said()).containsExactlyElementsOf(rest);
  }

  @Test
  void import_intoAShorterLog_bringsTheFloorAllTheSame() {
    String key = directory.rootKey().toString();
    assertThat(release("bound", "acme.*", "[0.9.0,]", "--key", key)).isZero();
    assertThat(release("bound", "acme.*", "[1.0.0,]", "--key", key)).isZero();
    for (String pattern : List.of("acme.hello", "acme.other")) {
      assertThat(release("delegate", pattern, temp.resolve("publisher.pub").toString())).isZero();
    }
    Path carried = temp.resolve("carried");
    assertThat(release("export", carried.toString())).as(err.toString()).isZero();
    byte[] taken = fleet.said().get(1);
    AtomicReference<ReleaseLog> log =
        new AtomicReference<>(ReleaseLog.rootedIn(directory.rootPublicKey()));
    FakeFleet other = new FakeFleet();
    other.statements(
        statement ->
            Arrays.equals(statement, taken)
                ? new Outcome.Refused(Outcome.Reason.CONFLICT, "VERSION_TAKEN: by another")
                : appended(log, statement));

    assertThat(run(other, directory, "release", "import", carried.toString()))
        .isEqualTo(ExitCodes.FAILED);

    assertThat(log.get().entriesFrom(1))
        .extracting(LogEntry::statement)
        .last()
        .isEqualTo(
            new ReleaseStatement.Bound(
                new NamePattern("acme.*"), VersionRange.parse("[1.0.0,]"), 5));
    assertThat(err.toString()).contains("statement 2 is refused").doesNotContain("FROM_THE_FUTURE");
    long length = log.get().head().lastIndex();
    run(other, directory, "release", "import", carried.toString());
    assertThat(log.get().head().lastIndex()).as("after it was imported again").isEqualTo(length);
  }

  private static Outcome appended(AtomicReference<ReleaseLog> log, byte[] statement) {
    return switch (log.get().append(new SignedStatement(statement))) {
      case AppendResult.Refused(var reason, var message) ->
          new Outcome.Refused(Outcome.Reason.CONFLICT, reason + ": " + message);
      case AppendResult.Appended appended -> {
        log.set(appended.log());
        yield Outcome.done("1", Map.of("index", appended.index()));
      }
    };
  }

  @Test
  void import_ofAnotherFleetOrOfWhatWasChanged_isRefusedAndChangesNothing() throws IOException {
    Path carried = temp.resolve("carried");
    assertThat(release("export", carried.toString())).isZero();
    FakeFleet other = new FakeFleet();
    FleetDirectory elsewhere = found("elsewhere");
    assertThat(run(other, elsewhere, "release", "import", carried.toString()))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("is not from this fleet", "release delegate");
    assertThat(other.said()).isEmpty();
    assertThat(files(elsewhere.source())).isEmpty();

    Path bundle = carried.resolve("acme.hello-1.0.0.bundle");
    byte[] changed = Files.readAllBytes(bundle);
    changed[changed.length - 1] ^= 1;
    Files.write(bundle, changed);
    FakeFleet rebuilt = new FakeFleet();
    assertThat(run(rebuilt, directory, "release", "import", carried.toString()))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("chunk 0 of", "signed is", "remove that bundle's file");
    assertThat(rebuilt.said()).isEmpty();

    Files.delete(bundle);
    assertThat(run(rebuilt, directory, "release", "import", carried.toString())).isZero();
    assertThat(rebuilt.said()).containsExactlyElementsOf(fleet.said());
  }

  @Test
  void exportAndMirror_ofAFleetThatLacksABundle_copyTheRestAndSaySo() throws IOException {
    for (String file : files(directory.source())) {
      Files.delete(directory.source().resolve(file));
    }
    publish("acme.late", "1.0.0");
    Path carried = temp.resolve("carried");
    Path mirror = temp.resolve("mirror");

    assertThat(release("export", carried.toString())).isEqualTo(ExitCodes.FAILED);
    assertThat(release("mirror", "--to", mirror.toUri().toString())).isEqualTo(ExitCodes.FAILED);

    assertThat(files(carried))
        .containsExactly(".releases.lock", "acme.late-1.0.0.bundle", "releases.log");
    assertThat(files(mirror)).containsExactly("acme.late-1.0.0.bundle");
    assertThat(err.toString().lines())
        .filteredOn(line -> line.startsWith("acme.hello-1.0.0 is skipped"))
        .hasSize(2);
  }

  @Test
  void mirror_toAMavenRepository_isReadByItsLayout() throws Exception {
    URI address = URI.create("maven+" + temp.resolve("m2").toUri() + "#com.acme");
    assertThat(release("mirror", "--to", address.toString())).as(err.toString()).isZero();
    Path folder = temp.resolve("m2/com/acme/acme.hello/1.0.0");
    assertThat(folder.resolve("acme.hello-1.0.0.bundle"))
        .hasSameBinaryContentAs(temp.resolve("acme.hello.bundle"));
    assertThat(folder.resolve("acme.hello-1.0.0.bundle.sha1")).exists();
    assertThat(temp.resolve("m2/com/acme/acme.hello/maven-metadata.xml"))
        .content()
        .contains("<version>1.0.0</version>");

    try (BundleReader bundle = BundleReader.open(temp.resolve("acme.hello.bundle"));
        SourceSession session =
            Sources.open(SourceSettings.of(address))
                .session(ContentLayout.of(ComponentSignatureVerifier.claim(bundle.envelope())))) {
      assertThat(session.available().isComplete()).isTrue();
      ByteBuffer chunk = ByteBuffer.allocate("acme.hello".length());
      session.fetch(0, chunk);
      assertThat(new String(chunk.array(), StandardCharsets.UTF_8)).isEqualTo("acme.hello");
    }
    assertThat(release("mirror", "--to", address.toString().replaceAll("#.*", "")))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("names no group");
  }

  @Test
  void mirror_ofASnapshotToAMavenRepository_leavesItOutAndSaysSo() throws IOException {
    publish("acme.early", "1.0.0-SNAPSHOT");
    publish("acme.late", "1.0.0");
    URI address = URI.create("maven+" + temp.resolve("m2").toUri() + "#com.acme");
    assertThat(release("mirror", "--to", address.toString())).as(err.toString()).isZero();
    assertThat(err.toString()).contains("acme.early-1.0.0-SNAPSHOT is skipped", "renames");
    assertThat(out.toString()).containsPattern("\\bbundles\\W+2\\b");
    assertThat(files(temp.resolve("m2/com/acme"))).containsExactly("acme.hello", "acme.late");

    Path folder = temp.resolve("mirror");
    assertThat(release("mirror", "--to", folder.toUri().toString())).isZero();
    assertThat(files(folder)).contains("acme.early-1.0.0-SNAPSHOT.bundle");
  }

  @Test
  @Tag("servers")
  void mirror_toAMavenRepositoryOnAWebServer_isResolvedAsAMavenBuildDoes() throws Exception {
    Path work = Files.createDirectory(temp.resolve("work"));
    Path files = Files.createDirectory(temp.resolve("repository"));
    Files.writeString(work.resolve("users"), "fleet:{PLAIN}secret\n");
    Path login = Files.writeString(work.resolve("login"), "fleet:secret\n");
    String guarded =
        """
        auth_basic fleet; auth_basic_user_file %s/users;
        dav_methods PUT; create_full_put_path on; client_max_body_size 0;
        """
            .formatted(work);
    try (Software.Server nginx = Nginx.over(files, work, "", guarded)) {
      String address = "http://127.0.0.1:%d/".formatted(nginx.port());
      String to = "maven+" + address + "#com.acme";
      assertThat(release("mirror", "--to", to)).isEqualTo(ExitCodes.FAILED);
      assertThat(err.toString()).contains("401");
      assertThat(release("mirror", "--to", to, "--login", login.toString()))
          .as(err.toString())
          .isZero();

      assertThat(resolved(address, "com.acme:acme.hello:bundle:[1.0.0,)"))
          .hasSameBinaryContentAs(temp.resolve("acme.hello.bundle"));
    }
  }

  @Test
  @Tag("servers")
  void mirror_againToARepositoryThatRefusesToOverwrite_putsOnlyWhatIsMissing() throws Exception {
    Path work = Files.createDirectory(temp.resolve("work"));
    Path files = Files.createDirectory(temp.resolve("repository"));
    // As in a repository of releases, only the list of versions can be written anew.
    String once =
        """
        dav_methods PUT; create_full_put_path on; client_max_body_size 0;
        set $known $request_method;
        if (-f $request_filename) { set $known "$known again"; }
        if ($uri ~ maven-metadata) { set $known ""; }
        if ($known = "PUT again") { return 400; }
        """;
    try (Software.Server nginx = Nginx.over(files, work, "", once)) {
      String to = "maven+http://127.0.0.1:%d/#com.acme".formatted(nginx.port());
      Path bundle = files.resolve("com/acme/acme.hello/1.0.0/acme.hello-1.0.0.bundle");
      Path checksum = bundle.resolveSibling(bundle.getFileName() + ".sha1");
      for (int added : new int[] {1, 0}) {
        assertMirrored(to, added);
      }
      Files.delete(checksum);
      assertMirrored(to, 0);

      Files.writeString(bundle, "another");
      assertThat(release("mirror", "--to", to)).isEqualTo(ExitCodes.FAILED);
      assertThat(err.toString()).contains("com.acme:acme.hello:bundle:1.0.0", "other content");
    }
  }

  private void assertMirrored(String to, int added) {
    out.getBuffer().setLength(0);
    assertThat(release("mirror", "--to", to)).as(err.toString()).isZero();
    assertThat(out.toString()).containsPattern("new-bundles\\W+%d\\b".formatted(added));
  }

  /** What a build gets that has the repository in its settings, and wants checksums. */
  private Path resolved(String address, String artifact) throws RepositoryException {
    RemoteRepository repository =
        new RemoteRepository.Builder("acme", "default", address)
            .setPolicy(
                new RepositoryPolicy(
                    true,
                    RepositoryPolicy.UPDATE_POLICY_ALWAYS,
                    RepositoryPolicy.CHECKSUM_POLICY_FAIL))
            .setAuthentication(
                new AuthenticationBuilder().addUsername("fleet").addPassword("secret").build())
            .build();
    List<RemoteRepository> repositories = List.of(repository);
    try (RepositorySystem system = new RepositorySystemSupplier().get();
        RepositorySystemSession.CloseableSession session =
            new SessionBuilderSupplier(system)
                .get()
                .withLocalRepositoryBaseDirectories(temp.resolve("m2"))
                .build()) {
      Artifact wanted = new DefaultArtifact(artifact);
      String newest =
          system
              .resolveVersionRange(session, new VersionRangeRequest(wanted, repositories, null))
              .getHighestVersion()
              .toString();
      return system
          .resolveArtifact(
              session, new ArtifactRequest(wanted.setVersion(newest), repositories, null))
          .getArtifact()
          .getPath();
    }
  }

  @Test
  void mirror_toAFolder_copiesWhatMayBeUsed() throws IOException {
    Path mirror = temp.resolve("mirror");
    assertThat(release("mirror", "--to", mirror.toUri().toString())).as(err.toString()).isZero();
    assertThat(files(mirror)).containsExactly("acme.hello-1.0.0.bundle");
    assertThat(mirror.resolve("acme.hello-1.0.0.bundle"))
        .hasSameBinaryContentAs(temp.resolve("acme.hello.bundle"));

    assertThat(release("mirror", "--to", "http://127.0.0.1:1/")).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString())
        .contains("'http://127.0.0.1:1/' is not a writable source", "maven+https:");
    assertThat(release("mirror", "--to", mirror.toUri().toString(), "acme.none"))
        .isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains("there is no release of 'acme.none'");
  }
}
