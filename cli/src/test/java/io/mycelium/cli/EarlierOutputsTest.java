package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches into a folder that has the outputs of an earlier fetch. */
final class EarlierOutputsTest {
  private static final String RECORD = ".mycelium-fetched";

  private final Map<String, Object> answers = new ConcurrentHashMap<>();
  private final Map<String, Boolean> asked = new ConcurrentHashMap<>();
  private final Path temp;
  private final Path out;
  private final ScriptedNode node;

  EarlierOutputsTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.out = temp.resolve("out");
    this.node =
        new ScriptedNode(
            temp.resolve("fleet"),
            (path, _) -> {
              asked.put(path, true);
              return answers.getOrDefault(path, 404);
            });
    answers.put("/v1/components/app", resource("app", Map.of()));
    answers.put("/v1/job-items", resource("0".repeat(64), Map.of()));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Each output is NAME or NAME=CONTENT; its content is its name by default. */
  private void task(String id, String state, String... outputs) {
    List<NamedFile> files = new ArrayList<>();
    for (String output : outputs) {
      byte[] content = output.substring(output.indexOf('=') + 1).getBytes(UTF_8);
      String digest = Digest.of(content).hex();
      files.add(new NamedFile(output.split("=", -1)[0], content.length, digest));
      answers.put("/v1/files/" + digest, resource(digest, Map.of("size-bytes", content.length)));
      answers.put("/v1/files/%s/content".formatted(digest), content);
    }
    Object task = resource(id, Map.of("state", state, "result", "", "outputs", files));
    answers.put("/v1/tasks/" + id, task);
    answers.put("/v1/tasks", task);
  }

  /** A job whose items have these names, and those of their tasks. */
  private void job(String... names) {
    Object job =
        resource("j", Map.of("job", "j", "items", names.length, "succeeded", names.length));
    answers.put("/v1/jobs", job);
    answers.put("/v1/jobs/j", job);
    answers.put(
        "/v1/jobs/j/items",
        items(
            List.of(names).stream()
                .map(is -> resource(is, Map.of("item", is, "task", is, "state", "succeeded")))
                .toArray()));
  }

  private String said(int code, String command) {
    ScriptedNode.Ran ran = node.run(command + " --output-dir " + out);
    assertThat(ran.code()).as(ran.said()).isEqualTo(code);
    return ran.said();
  }

  private void fetched(String... outputs) {
    task("first", "succeeded", outputs);
    var _ = said(0, "task output first");
  }

  /** Runs the suggested command that has this flag. */
  private void follow(String said, String flag) {
    String line =
        said.lines().filter(is -> is.contains(": mycelium ") && is.contains(flag)).findAny().get();
    String command = line.substring(line.indexOf(": mycelium ") + ": mycelium ".length());
    ScriptedNode.Ran ran = node.run(command.replaceAll(" --(url|data) \\S+", ""));
    assertThat(ran.code()).as(ran.said()).isZero();
  }

  @Test
  void fetch_besideEarlierOutputs_writesNothing_andNamesACommandThatPrunes() throws IOException {
    fetched("a/bam", "b/deep/bam", "sum=2");
    Files.writeString(out.resolve("notes"), "mine");
    task("t", "succeeded", "a/bam", "new", "sum=1");

    assertThat(said(1, "task output t --overwrite")).contains("b/deep/bam");
    String refusal = said(1, "run app main --id t");
    assertThat(refusal).contains("b/deep/bam", "--keep-others").doesNotContain("notes");
    assertThat(out.toFile().list()).containsOnly(RECORD, "a", "b", "sum", "notes");
    assertThat(out.resolve("sum")).hasContent("2");

    follow(refusal, "--prune");
    assertThat(out.toFile().list()).containsOnly(RECORD, "a", "new", "sum", "notes");
    assertThat(out.resolve("sum")).hasContent("1");
    assertThat(said(0, "task output t")).contains("3 were there");
  }

  @Test
  void keepOthers_leavesThem_andALaterFetchStillKnowsThem() {
    fetched("old");
    task("t", "succeeded", "new");

    follow(said(1, "task output t"), "--keep-others");
    assertThat(out.toFile().list()).containsOnly(RECORD, "old", "new");
    assertThat(said(2, "task output t --prune --keep-others")).contains("either");
    task("none", "succeeded");
    assertThat(said(0, "task output none --prune")).contains("Deleted 2 ");
    assertThat(out).isEmptyDirectory();
  }

  @Test
  void prune_leavesWhatHasChanged_orWasThereBefore_orLiesBehindALink() throws IOException {
    Files.writeString(Files.createDirectory(out).resolve("own"), "own");
    fetched("own", "edited", "moved/a", "linked", "gone", "plain/a");
    Files.writeString(out.resolve("edited"), "EDITED");
    Files.writeString(out.resolve("plain/notes"), "mine");
    Files.delete(out.resolve("gone"));
    for (String name : List.of("moved", "linked")) {
      Files.createSymbolicLink(
          out.resolve(name), Files.move(out.resolve(name), temp.resolve(name)));
    }
    task("t", "succeeded", "new");

    assertThat(said(1, "task output t --prune")).contains("edited, linked, moved/a, own");
    assertThat(out.toFile().list())
        .containsOnly(RECORD, "own", "edited", "moved", "linked", "plain", "new");
    assertThat(out.resolve("plain").toFile().list()).containsOnly("notes");
    assertThat(temp.resolve("moved/a")).exists();
    assertThat(temp.resolve("linked")).exists();
  }

  @Test
  void prune_deletesNothing_unlessTheWholeResultHasArrived() {
    fetched("a/old");
    task("failed", "failed", "part");
    task("lost", "succeeded", "lost");
    answers.keySet().removeIf(path -> path.contains(Digest.of("lost".getBytes(UTF_8)).hex()));
    job("lost");

    assertThat(said(1, "task output failed --prune")).contains("a/old");
    assertThat(said(1, "task output lost --prune")).contains("incomplete");
    assertThat(said(1, "job output j --prune")).contains("1 not fetched");
    assertThat(out.resolve("a/old")).exists();
  }

  @Test
  void prune_deletesNothing_ifTheIdIsOfATaskWhoseOutputsAreGone() {
    fetched("only-copy");
    List<Map<String, Object>> gone =
        List.of(
            Map.of("state", "succeeded", "archived", true, "reason", "archived in 1.zip"),
            Map.of("state", "succeeded", "content", "erased"));
    for (Map<String, Object> facts : gone) {
      answers.put("/v1/tasks", resource("first", facts));
      answers.put("/v1/tasks/first", resource("first", facts));

      assertThat(said(1, "task submit --component app --id first --prune"))
          .contains("nothing was fetched");
      assertThat(out.resolve("only-copy")).exists();
    }
  }

  @Test
  void record_isNoOutput_ofAFetchThatNamesNoFolder() {
    task("t", "succeeded", RECORD);
    // A fetch must not be able to write into the working folder of the tests.
    answers.keySet().removeIf(path -> path.startsWith("/v1/files/"));

    assertThat(node.run("task output t").said()).contains(RECORD, "reserved");
  }

  @Test
  void record_namesNothingOutsideTheFolder_andIsNoOutputOrLink() throws IOException {
    fetched("a");
    Path outside = Files.writeString(temp.resolve("outside"), "x");
    String digest = Digest.of("x".getBytes(UTF_8)).hex();
    Files.writeString(
        out.resolve(RECORD),
        "%s  ../outside\n%s  %s\ntorn".formatted(digest, digest, outside),
        StandardOpenOption.APPEND);
    var _ = said(0, "task output first --prune");

    task("t", "succeeded", "a", RECORD);
    assertThat(said(1, "task output t --overwrite")).contains(RECORD, "reserved");
    Files.delete(out.resolve(RECORD));
    Files.createSymbolicLink(out.resolve(RECORD), outside);
    assertThat(said(1, "task output first")).contains(RECORD);
    assertThat(outside).hasContent("x");
  }

  @Test
  void job_thatLacksAnEarlierItem_isRefusedBeforeItStarts() throws IOException {
    task("line-1", "succeeded", "a", "b");
    task("line-2", "succeeded", "a");
    job("line-1", "line-2");
    var _ = said(0, "job output j");
    job("line-1");
    String run = "run app main --each-line " + Files.writeString(temp.resolve("list"), "x");

    assertThat(said(1, run)).contains("line-2/a", "--prune", "--keep-others");
    assertThat(asked).doesNotContainKeys("/v1/jobs", "/v1/job-items");
    var _ = said(0, run + " --prune");
    assertThat(out.toFile().list()).containsOnly(RECORD, "line-1");

    task("line-1", "succeeded", "a");
    follow(said(1, run), "--prune");
    assertThat(out.resolve("line-1").toFile().list()).containsOnly("a");
  }
}
