package io.mycelium.cli.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.api.NamedFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SideFilesTest {
  private static final Path HOME = Path.of("/home/ada");

  private final SideFiles files = new SideFiles(".mycelium-jobs/files-1234");
  private final Path work;
  private final Path inputs;

  SideFilesTest(@TempDir Path work, @TempDir Path inputs) {
    this.work = work;
    this.inputs = inputs;
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(work.resolve(name).resolveSibling(""));
    return Files.writeString(work.resolve(name), text);
  }

  /** A sparse file of five bytes without permissions. */
  private Path unsent(String name) throws IOException {
    Path path = write(name, "");
    try (var file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(5);
    }
    return Files.setPosixFilePermissions(path, Set.of());
  }

  private void returned(String... names) throws IOException {
    for (String name : names) {
      var _ = write(files.folder() + "/" + name, "of the job");
    }
  }

  private static NamedFile given(String name) {
    return new NamedFile("work/" + name, 5, Digest.of("given".getBytes(UTF_8)).hex());
  }

  private int run(String script) throws IOException, InterruptedException {
    return job(script).start().waitFor();
  }

  /** The job is given what the working directory holds, except the files without permissions. */
  private ProcessBuilder job(String script, String... absent) {
    String send = "rm -rf \"$0\"; cp -Rp . \"$0\" 2>/dev/null; find \"$0\" -perm 0 -exec rm {} +\n";
    String commands = files.collecting(script, List.of("out[1]", "logs"), List.of(absent), inputs);
    return new ProcessBuilder("sh", "-c", send + commands, inputs.resolve("work").toString())
        .directory(work.toFile());
  }

  /** The paths for which the job fails. */
  private static List<String> refused(ProcessBuilder job) throws Exception {
    Process process = job.start();
    List<String> lines = process.errorReader(UTF_8).lines().toList();
    assertThat(process.waitFor()).isOne();
    assertThat(lines.getFirst()).contains("--without");
    return lines.stream().skip(1).map(String::strip).toList();
  }

  @Test
  void aJob_collectsItsNewAndChangedFiles_butNoDeclaredOnes_andKeepsItsStatus() throws Exception {
    var _ = write("kept", "given");
    var _ = write("table", "given");

    assertThat(run("exit 3")).isEqualTo(3);
    assertThat(run("true")).isZero();
    assertThat(
            run(
                "sleep 0.05; mkdir logs 'a b'; echo | tee -a table 'out[1]' out1 logs/x 'a b/c'; cp -p kept copy"))
        .isZero();

    Path top = work.resolve(files.folder());
    assertThat(top.toFile().list()).containsExactlyInAnyOrder("table", "out1", "a b", "copy");
    assertThat(top.resolve("a b/c")).hasContent("\n");
  }

  @Test
  void aJob_collectsHiddenFiles_butNoRecordsOfTools_andNoUnsentFile() throws Exception {
    Files.setPosixFilePermissions(write(".unsent", ""), Set.of());

    assertThat(
            run(
                "sleep 0.05; mkdir -p out .snakemake .mycelium-jobs; touch .done out/.index .unsent .snakemake/x .mycelium-jobs/x"))
        .isZero();

    Path top = work.resolve(files.folder());
    assertThat(top.toFile().list()).containsExactlyInAnyOrder(".done", "out");
    assertThat(top.resolve("out/.index")).exists();
  }

  @Test
  void aJob_failsForFilesInHiddenFolders_unlessTheProfileDoesWithoutThem() throws Exception {
    String script =
        "rm -rf .c* tool; mkdir -p tool/.git '.c[1]/.x' .c1; touch tool/.git/config .c1/a '.c[1]/a' '.c[1]/.x/b'";

    assertThat(refused(job(script, ".c[1]"))).containsExactlyInAnyOrder(".c1", "tool/.git");
    FileTree.delete(work.resolve("tool"));
    FileTree.delete(work.resolve(".c1"));
    assertThat(job(script, ".c[1]", ".c1", "tool").start().waitFor()).isZero();
    assertThat(work.resolve(files.folder())).doesNotExist();
  }

  @Test
  void aJob_collectsAFileThatItReplacesByAnOlderOne() throws Exception {
    Files.setLastModifiedTime(write("archived", "older"), FileTime.from(Instant.EPOCH));
    var _ = write("a, b", "given");

    assertThat(run("cp -p archived 'a, b'")).isZero();

    assertThat(work.resolve(files.folder()).toFile().list()).containsExactly("a, b");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void aJob_collectsAFileThatItReplacesByOneOfEqualSizeAndTime(int copies) throws Exception {
    for (String name : List.of("k=21", "k=31")) {
      Files.setLastModifiedTime(write(name, name.repeat(copies)), FileTime.from(Instant.EPOCH));
    }

    assertThat(run("sleep 0.05; cp -p k=31 k=21")).isZero();

    assertThat(work.resolve(files.folder()).toFile().list()).containsExactly("k=21");
    assertThat(work.resolve(files.folder()).resolve("k=21")).hasContent("k=31".repeat(copies));
  }

  @Test
  void aJob_failsForASecretOrAHiddenFile_thatItReplacesByOneOfEqualSizeAndTime() throws Exception {
    for (String name : List.of("test.env", "prod.env", ".set/new", ".set/old")) {
      Files.setLastModifiedTime(write(name, name), FileTime.from(Instant.EPOCH));
    }

    assertThat(refused(job("sleep 0.05; cp -p test.env prod.env; cp -p .set/new .set/old")))
        .containsExactlyInAnyOrder("prod.env", ".set");
  }

  @Test
  void aJob_returnsNoGivenFile_thatItOnlyProtectsOrLinks() throws Exception {
    for (String name : List.of("prod.env", ".set/a b", "table")) {
      var _ = write(name, "given");
    }
    var _ = write("tool", "-----BEGIN PRIVATE KEY-----".repeat(100_000));

    assertThat(run("sleep 0.05; chmod 700 prod.env .set/* tool; ln table logs")).isZero();

    assertThat(work.resolve(files.folder())).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aJob_mayLetGitRefreshItsIndex_butFailsIfItChangesTheEntries() throws Exception {
    var _ = write("tool/main.c", "given");
    assertThat(job("cd tool && git init -q && git add main.c", "tool").start().waitFor()).isZero();
    Path index = work.resolve("tool/.git/index");
    byte[] stale = Files.readAllBytes(index);
    Files.setLastModifiedTime(work.resolve("tool/main.c"), FileTime.from(Instant.EPOCH));

    assertThat(run("git -C tool diff")).isZero();

    assertThat(Files.readAllBytes(index)).isNotEqualTo(stale);
    assertThat(refused(job("git -C tool rm -q --cached main.c"))).containsExactly("tool/.git");
  }

  @Test
  void aJob_collectsItsFiles_afterItHasEmptiedItsTemporaryFolder(@TempDir Path temporary)
      throws Exception {
    var _ = write(".set/a", "given");
    ProcessBuilder job = job("rm -rf \"$TMPDIR\"; echo >new");
    job.environment().put("TMPDIR", temporary.toString());

    assertThat(job.start().waitFor()).isZero();

    assertThat(work.resolve(files.folder()).toFile().list()).containsExactly("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"find", "stat", "sort", "uniq", "cut"})
  void aJob_fails_ifAToolThatListsItsFilesFails(String tool, @TempDir Path bin) throws Exception {
    Files.setPosixFilePermissions(
        Files.writeString(bin.resolve(tool), "#!/bin/sh\nexit 2\n"),
        PosixFilePermissions.fromString("rwx------"));
    ProcessBuilder job = job("echo >new");
    job.environment().merge("PATH", bin.toString(), (path, first) -> first + ":" + path);

    assertThat(job.start().waitFor()).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "chmod -R u+rw .; cat \"$f\" >copy",
        "chmod u+rw \"$f\"; echo more >>\"$f\"",
        "chmod u+r \"$f\"; gzip \"$f\"",
        "mv \"$f\" moved; chmod u+r moved",
        "rm -f \"$f\"; echo other >\"$f\""
      })
  void aJob_fails_ifItMakesAnUnsentFileReadable_orRemovesIt(String script) throws Exception {
    for (String name : List.of("a b", ".set/unsent", "logs/unsent")) {
      Path unsent = unsent(name);

      assertThat(refused(job("f='" + name + "'; " + script))).containsExactly(name);

      assertThat(work.resolve(files.folder())).doesNotExist();
      Files.deleteIfExists(unsent);
    }
  }

  @Test
  void anUnsentFile_thatStaysUnreadableOrIsEmpty_isNotCollected() throws Exception {
    var _ = unsent("unsent");
    var _ = unsent(".set/unsent");
    Files.setPosixFilePermissions(write(".gitkeep", ""), Set.of());

    assertThat(run("sleep 0.05; chmod -R g+rw .; chmod u+r .gitkeep; touch new")).isZero();

    assertThat(work.resolve(files.folder()).toFile().list()).containsExactly("new");
  }

  @Test
  void aHiddenFile_goesToItsPath_andToLaterJobs(@TempDir Path copies) throws IOException {
    returned("out/.index");
    var _ = write(files.folder() + "/.done", "");

    assertThat(files.place(new Places(work), List.of(), HOME)).isEmpty();

    assertThat(work.resolve("out/.index")).hasContent("of the job");
    assertThat(WorkflowFiles.of(new Places(work), _ -> false, copies).files())
        .containsKeys("work/.done", "work/out/.index");
  }

  @Test
  void aHiddenFile_ofAToolOrAHomeDirectory_staysInItsFolder() throws IOException {
    returned(".mycelium-jobs/a.ended", ".snakemake/x", "sub/.git/config", "sub/.GIT");
    returned(".venv/bin/git", ".Rprofile");
    assertThat(files.place(new Places(work), List.of(), HOME)).hasSize(6);

    returned("ada/.profile", "out/.index");
    Path home = Files.createDirectory(work.resolve("ada"));
    assertThat(files.place(new Places(work), List.of(), home)).hasSize(7);
    Files.delete(home);

    assertThat(work.toFile().list()).containsExactlyInAnyOrder(".mycelium-jobs", "out");
    assertThat(work.resolve(".mycelium-jobs/a.ended")).doesNotExist();
  }

  @Test
  void aJob_collectsNoKeyAndNoSecret_andFailsForThem(@TempDir Path secrets) throws Exception {
    Files.writeString(secrets.resolve("login"), "{\n[default]\n\nhunter2-hunter2\n");
    String script =
        "echo '-----BEGIN PRIVATE KEY-----' >key; echo x=hunter2-hunter2 >login; mkdir .aws; echo '-----BEGIN PGP PRIVATE KEY BLOCK-----' >pgp; echo '{ [default]' | tee a.envrc a.env .env .env.local .netrc .aws/credentials .npmrc >plain";
    ProcessBuilder job = job(script);
    job.environment().put("MYCELIUM_SECRETS", secrets.toString());

    assertThat(refused(job))
        .containsExactlyInAnyOrder(
            "key",
            "pgp",
            "a.envrc",
            "login",
            "a.env",
            ".env",
            ".env.local",
            ".netrc",
            ".aws",
            ".npmrc");

    assertThat(work.resolve(files.folder())).doesNotExist();
  }

  @Test
  void aFile_replacesOnlyWhatItsJobWasGiven_andOtherwiseStaysInItsFolder(@TempDir Path elsewhere)
      throws IOException {
    Files.setPosixFilePermissions(
        write("table", "given"), PosixFilePermissions.fromString("rw-------"));
    Files.setPosixFilePermissions(
        write("protected", "given"), PosixFilePermissions.fromString("r--r--r--"));
    var _ = write("edited", "edited meanwhile");
    var _ = write("unsent", "of the user");
    Files.createSymbolicLink(work.resolve("link"), elsewhere);
    List<String> held = List.of("edited", "link/index", "protected", "unsent");
    returned(held.toArray(String[]::new));
    returned("table", "new/index");
    var _ = write(files.folder() + "/deleted", "given");

    List<String> notes =
        files.place(
            new Places(work),
            List.of(given("table"), given("edited"), given("protected"), given("deleted")),
            HOME);

    assertThat(work.resolve("table")).hasContent("of the job");
    assertThat(Files.getPosixFilePermissions(work.resolve("table"))).hasSize(2);
    assertThat(work.resolve("new/index")).hasContent("of the job");
    assertThat(work.resolve("edited")).hasContent("edited meanwhile");
    assertThat(work.resolve("protected")).hasContent("given");
    assertThat(work.resolve("unsent")).hasContent("of the user");
    assertThat(elsewhere).isEmptyDirectory();
    assertThat(work.toFile().list()).doesNotContain("deleted");
    assertThat(notes)
        .zipSatisfy(
            held, (note, name) -> assertThat(note).contains(name + " is in " + files.folder()));
    assertThat(held)
        .allSatisfy(
            name ->
                assertThat(work.resolve(files.folder()).resolve(name)).hasContent("of the job"));
  }

  @Test
  void aLargeFile_goesToLaterJobs_untilSomebodyElseWritesIt(@TempDir Path copies)
      throws IOException {
    var _ = write(files.folder() + "/index", "x".repeat(2 << 20));
    assertThat(files.place(new Places(work), List.of(), HOME)).isEmpty();

    assertThat(WorkflowFiles.of(new Places(work), _ -> false, copies).files())
        .containsOnlyKeys("work/index");
    var _ = write("index", "y".repeat(3 << 20));
    assertThat(WorkflowFiles.of(new Places(work), _ -> false, copies).files())
        .containsOnlyKeys("unsent");
  }
}
