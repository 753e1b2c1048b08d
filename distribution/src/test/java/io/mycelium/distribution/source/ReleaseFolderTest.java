package io.mycelium.distribution.source;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static io.mycelium.distribution.trust.TestKeys.ROOT;
import static io.mycelium.distribution.trust.TestKeys.STRANGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseProof;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ReleaseFolderTest {
  private static final ComponentId APP = new ComponentId("app");

  @TempDir private Path temp;

  private Path site() {
    return temp.resolve("site");
  }

  private ReleaseFolder folder() {
    return new ReleaseFolder(site());
  }

  private Path bundle(String version, String text, SigningKey key) throws IOException {
    return TestBundles.write(
        temp, TestBundles.declaration("app", version), Map.of("lib/app.jar", text), key);
  }

  private ReleaseLog read(SigningKey root) throws IOException {
    return StatementFile.read(site().resolve(StatementFile.NAME), root.id());
  }

  @Test
  void publish_toANewFolder_makesTheKeyItsRoot_andIsSafeToRepeat() throws IOException {
    Path bundle = bundle("1.0.0", "one", PUBLISHER);
    Files.setPosixFilePermissions(bundle, PosixFilePermissions.fromString("rw-------"));

    assertThat(folder().publish(bundle, PUBLISHER).fresh()).isTrue();
    Path stored = site().resolve("app-1.0.0.bundle");
    Files.delete(stored);
    assertThat(folder().publish(bundle, PUBLISHER).fresh()).isFalse();

    assertThat(read(PUBLISHER).releases(APP)).singleElement().matches(Release::isUsable);
    assertThat(stored).hasSameBinaryContentAs(bundle);
    // A web server usually runs as another user.
    assertThat(Files.getPosixFilePermissions(stored))
        .isEqualTo(Files.getPosixFilePermissions(Files.createFile(temp.resolve("any"))));
  }

  @ParameterizedTest
  @CsvSource({"rwxr-xr-x, rw-r--r--", "rwxrwxr-x, rw-rw-r--", "rwxrwxrwx, rw-rw-rw-"})
  void lock_canBeTakenByAllWhoMayWriteTheFolder(String ofFolder, String ofLock) throws IOException {
    Files.setPosixFilePermissions(
        Files.createDirectory(site()), PosixFilePermissions.fromString(ofFolder));

    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);

    assertThat(Files.getPosixFilePermissions(site().resolve(".releases.lock")))
        .isEqualTo(PosixFilePermissions.fromString(ofLock));
  }

  @Test
  void publish_thatIsRefused_changesNothing() throws IOException {
    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);
    byte[] before = Files.readAllBytes(site().resolve("app-1.0.0.bundle"));
    Path cut = bundle("3.0.0", "three", PUBLISHER);
    byte[] bytes = Files.readAllBytes(cut);
    bytes[bytes.length - 1] ^= 1;
    Files.write(cut, bytes);

    assertThatThrownBy(() -> folder().publish(bundle("1.0.0", "other", PUBLISHER), PUBLISHER))
        .hasMessageContaining("give it a new version");
    assertThatThrownBy(() -> folder().publish(bundle("2.0.0", "two", STRANGER), STRANGER))
        .hasMessageContaining("release delegate");
    assertThatThrownBy(() -> folder().publish(cut, PUBLISHER))
        .isInstanceOf(VerificationException.class);
    assertThatThrownBy(
            () ->
                folder()
                    .publish(bundle("4.0.0", "x", PUBLISHER), PUBLISHER, Version.parse("0.9.0")))
        .hasMessageContaining("never published");

    assertThat(site().toFile().list())
        .containsExactlyInAnyOrder("app-1.0.0.bundle", "releases.log", ".releases.lock");
    assertThat(site().resolve("app-1.0.0.bundle")).hasBinaryContent(before);
    assertThat(read(PUBLISHER).lastIndex()).isEqualTo(2);
  }

  @Test
  void append_underASeparateRoot_yanksAndRevokes() throws IOException {
    var yank = new ReleaseStatement.Yank(APP, Version.parse("1.0.0"), "wrong");
    assertThatThrownBy(() -> folder().append(yank, ROOT)).hasMessageContaining("has no");
    assertThat(site()).doesNotExist();
    folder().append(new ReleaseStatement.Delegate(NamePattern.ALL, PUBLISHER.publicKeys()), ROOT);
    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);
    folder().publish(bundle("2.0.0", "two", PUBLISHER), PUBLISHER);

    folder().append(yank, PUBLISHER);
    assertThat(read(ROOT).releases(APP)).extracting(Release::isUsable).containsExactly(false, true);
    folder().append(new ReleaseStatement.RevokeKey(PUBLISHER.id(), "stolen"), ROOT);
    assertThat(read(ROOT).releases(APP)).allMatch(Release::isRevoked);
  }

  @Test
  void publish_byAKeyOfARotatedRoot_isRefused() throws IOException {
    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);
    KeyGroup both = KeyGroup.of(1, List.of(ROOT.publicKeys(), PUBLISHER.publicKeys()));
    var rotation = new ReleaseStatement.Rotate(new RootOfTrust(2, both, both));
    folder().append(SignedStatement.sign(rotation, PUBLISHER.id(), PUBLISHER));

    assertThatThrownBy(() -> folder().publish(bundle("2.0.0", "two", PUBLISHER), PUBLISHER))
        .hasMessageContaining("ROOT_CANNOT_PUBLISH");
  }

  private ReleaseLog rotate(ReleaseStatement.Rotate rotation) {
    return folder().append(SignedStatement.sign(rotation, PUBLISHER.id(), PUBLISHER, ROOT)).log();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rotation_endsTheFirstKeysNames_andItsReleasesStayProvable(boolean isWitnessed)
      throws IOException {
    ReleaseLog first = folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER).log();
    KeyGroup root = KeyGroup.of(1, List.of(ROOT.publicKeys()));
    KeyGroup witnesses = isWitnessed ? KeyGroup.of(1, List.of(STRANGER.publicKeys())) : null;
    RootOfTrust next = new RootOfTrust(2, root, root, witnesses);
    assertThat(rotate(ReleaseStatement.Rotate.of(first, next)).root()).isEqualTo(next);
    Path second = bundle("2.0.0", "two", PUBLISHER);

    assertThatThrownBy(() -> folder().publish(second, PUBLISHER))
        .hasMessageContaining("NAME_NOT_DELEGATED");

    folder().append(new ReleaseStatement.Delegate(NamePattern.ALL, PUBLISHER.publicKeys()), ROOT);
    ReleaseLog log = folder().publish(second, PUBLISHER).log();
    assertThat(read(PUBLISHER).releases(APP)).hasSize(2).allMatch(Release::isUsable);
    assertThat(ReleaseProof.of(log, APP, Version.parse("2.0.0")).parts())
        .extracting(ReleaseProof.Part::index)
        .containsExactly(1L, 3L, 4L, 5L);
  }

  @Test
  void rotation_thatRemovesTheFirstKeyFromALaterRoot_endsItsNamesToo() throws IOException {
    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);
    KeyGroup both = KeyGroup.of(1, List.of(ROOT.publicKeys(), PUBLISHER.publicKeys()));
    KeyGroup root = KeyGroup.of(1, List.of(ROOT.publicKeys()));
    ReleaseLog shared = rotate(new ReleaseStatement.Rotate(new RootOfTrust(2, both, both)));

    ReleaseLog log = rotate(ReleaseStatement.Rotate.of(shared, new RootOfTrust(3, root, root)));

    assertThat(log.trust().allows(PUBLISHER.id(), APP)).isFalse();
  }

  @Test
  void rotation_asEarlierVersionsWroteIt_endsNoDelegation() throws IOException {
    folder()
        .append(new ReleaseStatement.Delegate(NamePattern.ALL, PUBLISHER.publicKeys()), PUBLISHER);
    KeyGroup root = KeyGroup.of(1, List.of(ROOT.publicKeys()));
    var _ = rotate(new ReleaseStatement.Rotate(new RootOfTrust(2, root, root)));

    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);

    assertThat(read(PUBLISHER).releases(APP)).hasSize(1);
  }

  @Test
  void publish_afterTheLogWasLostOrDamaged_beginsNoOther() throws IOException {
    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);
    Path next = bundle("2.0.0", "two", PUBLISHER);
    Path log = site().resolve(StatementFile.NAME);

    Files.write(log, new byte[0]);
    assertThatThrownBy(() -> folder().publish(next, PUBLISHER)).hasMessageContaining("restore");
    Files.delete(log);
    assertThatThrownBy(() -> folder().publish(next, PUBLISHER))
        .hasMessageContaining("put that file back");
  }

  @Test
  void publish_thatFailsBeforeItsBundleIsStored_leavesAValidLog_andCanBeRepeated()
      throws IOException {
    folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER);
    Path next = bundle("2.0.0", "two", PUBLISHER);
    Path obstacle = Files.createDirectory(site().resolve("app-2.0.0.bundle"));
    assertThatThrownBy(() -> folder().publish(next, PUBLISHER)).isInstanceOf(SourceException.class);
    assertThat(read(PUBLISHER).releases(APP)).hasSize(1);
    Files.delete(obstacle);
    Path ofKilledWriter = Files.createFile(site().resolve("app-2.0.0.bundle.999999999.partial"));
    Path foreign = Files.createFile(site().resolve("film.999999999.partial"));

    folder().publish(next, PUBLISHER);

    assertThat(read(PUBLISHER).releases(APP)).hasSize(2);
    assertThat(ofKilledWriter).doesNotExist();
    assertThat(foreign).exists();
  }

  @Test
  void export_ofALogThatLacksStatements_isRefused() throws IOException {
    ReleaseLog older = folder().publish(bundle("1.0.0", "one", PUBLISHER), PUBLISHER).log();
    ReleaseLog newer = folder().publish(bundle("2.0.0", "two", PUBLISHER), PUBLISHER).log();

    assertThatThrownBy(() -> folder().export(older, _ -> fail("a bundle may be overwritten")))
        .hasMessageContaining("this log lacks");
    folder().export(newer, _ -> {});

    assertThat(read(PUBLISHER).head()).isEqualTo(newer.head());
  }

  @Test
  void publish_byProcessesAndThreadsAtOnce_losesNoRelease() throws Exception {
    List<Process> writers = new ArrayList<>();
    for (int major = 1; major <= 2; major++) {
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.addAll(List.of(Writer.class.getName(), site().toString()));
      for (int minor = 0; minor < 6; minor++) {
        command.add(bundle(major + "." + minor + ".0", "text", PUBLISHER).toString());
      }
      writers.add(new ProcessBuilder(command).redirectErrorStream(true).start());
    }

    for (Process writer : writers) {
      assertThat(writer.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(writer.exitValue()).as(writer.inputReader().readAllAsString()).isZero();
    }
    assertThat(read(PUBLISHER).releases(APP)).hasSize(12);
  }

  /** Publishes to the folder of its first argument the bundles of the others, in parallel. */
  static final class Writer {
    private Writer() {}

    static void main(String[] arguments) {
      ReleaseFolder folder = new ReleaseFolder(Path.of(arguments[0]));
      IntStream.range(1, arguments.length)
          .parallel()
          .forEach(index -> folder.publish(Path.of(arguments[index]), PUBLISHER));
    }
  }
}
