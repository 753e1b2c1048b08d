package io.mycelium.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NamedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TaskReproduceTest {
  private static final String ODD = "it's \"$(touch hit)\" `touch hit`; * \\\n$here /HERE é";
  private static final String FILE = "in/a b'$(touch hit).txt";
  private static final byte[] CONTENT = "content\n".getBytes(UTF_8);
  private static final NamedFile INPUT =
      new NamedFile(FILE, CONTENT.length, Digest.of(CONTENT).hex());

  private final Path temp;
  private final Path dir;
  private final ScriptedReleases releases;
  private final Map<String, Object> facts = new HashMap<>();
  private final Map<String, Object> answers = new HashMap<>();

  TaskReproduceTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.dir = temp.resolve("d'$(false)*");
    this.releases = new ScriptedReleases(temp.resolve("fleet"));
    facts.putAll(Map.of("state", "failed", "attempt", 2, "node", "a".repeat(64)));
    facts.putAll(Map.of("release", "app@0.1.0", "operation", "main", "inputs", List.of(INPUT)));
    answers.put("/v1/tasks", ScriptedNode.items());
    answers.put("/v1/tasks/t", ScriptedNode.resource("t", facts));
    answers.put("/v1/tasks/t/input", Json.write(Map.of("word", ODD)).getBytes(UTF_8));
    answers.put(
        "/v1/files/" + INPUT.digest(),
        ScriptedNode.resource(
            INPUT.digest(), Map.of("digest", INPUT.digest(), "size-bytes", CONTENT.length)));
    answers.put("/v1/files/%s/content".formatted(INPUT.digest()), CONTENT);
  }

  @Test
  void script_runsTheCommandWithTheNodesVariables_andNoTextBecomesCode() throws Exception {
    publish(
        "env: {OWN: \"a'b $HOME\"}\nunreplaced: [HOME]\nshell-errors: ignore\nfolders: [scans]",
        "command: [a=b.sh, $MYCELIUM_INPUT_WORD, '--out=$MYCELIUM_OUTPUTS/x', '']",
        """
        printf '<%s>' "$1" "$MYCELIUM_INPUT_WORD" $# "$OWN" "$LEAK" "$MYCELIUM_TASK.$MYCELIUM_ATTEMPT"
        cat "$MYCELIUM_INPUTS"/in/* "$MYCELIUM_SETTINGS" component.yaml >"${2#--out=}"
        cat >"$TMPDIR/stdin"
        exit 3
        """);

    assertThat(reproduce().said())
        .contains("app@0.1.0", "Sandbox:", "Settings:", "Secrets", "scans", "Limits:");
    Path moved = Files.move(dir, temp.resolve("moved $(touch hit)"));

    for (String run : List.of("run-1", "run-2")) {
      assertThat(run(moved, 3)).endsWith("<%1$s><%1$s><3><a'b $HOME><><t.2>".formatted(ODD));
      assertThat(moved.resolve(run + "/outputs/x")).content().startsWith("content\n{}component:");
      assertThat(moved.resolve(run + "/tmp/stdin"))
          .hasBinaryContent((byte[]) answers.get("/v1/tasks/t/input"));
    }
    assertThat(temp).isDirectoryNotContaining("glob:**hit");
    assertThat(moved.resolve("component/hit")).doesNotExist();
  }

  @Test
  void scratchFolder_hasTheSourcesAndInputs_andGivesTheDeclaredOutputs() throws Exception {
    facts.put("cpus", 2.5);
    publish(
        "",
        "command: [sh, a=b.sh], sources: [a=b.sh], memory: 1 GiB, workdir: scratch, outputs: ['**/*.{txt,sh}', \"o'$(touch hit)\"]",
        """
        { ls; cat in/*; echo $MYCELIUM_CPUS $MYCELIUM_MEMORY_BYTES; } >new.txt
        if [ -e "$MYCELIUM_STATE/again" ]; then : >"o'\\$(touch hit)"; fi
        : >"$MYCELIUM_STATE/again"
        """);
    assertThat(reproduce().said()).contains("1024 MiB");

    assertThat(run(dir, 1)).contains("the output o'$(touch hit) matches no file");
    assertThat(run(dir, 0)).contains("run-2/outputs");
    assertThat(dir.resolve("run-2/outputs").toFile().list())
        .containsExactlyInAnyOrder("new.txt", "o'$(touch hit)");
    assertThat(dir.resolve("run-2/outputs/new.txt"))
        .hasContent("a=b.sh\nin\nnew.txt\ncontent\n2 1073741824");
    assertThat(dir.resolve("component").toFile().list()).containsExactly("a=b.sh");
    assertThat(dir.resolve("run-2/work/hit")).doesNotExist();
  }

  @Test
  @Tag("programs")
  void inputsAndOwnFiles_withBubblewrap_areReadOnly() throws Exception {
    publish(
        "",
        "command: [a=b.sh]",
        """
        for file in "$MYCELIUM_INPUTS"/in/* "$MYCELIUM_INPUTS/new" "$MYCELIUM_SECRETS/new" new; do
          if (echo more >>"$file"); then exit 3; fi
        done
        """);
    assertThat(reproduce().code()).isZero();

    assertThat(run(dir, 0)).contains("Read-only file system");
    assertThat(dir.resolve("inputs/" + FILE)).hasBinaryContent(CONTENT);
  }

  @Test
  void changeOfTheInputs_withoutBubblewrap_failsTheRun_andReachesNoOther() throws Exception {
    publish("", "command: [a=b.sh], workdir: scratch, outputs: [out]", "");
    assertThat(reproduce().code()).isZero();
    Path tools = Files.createDirectory(temp.resolve("tools"));
    Files.createSymbolicLink(tools.resolve("bwrap"), Path.of("/bin/false"));
    String path = "PATH=" + tools + ":" + System.getenv("PATH");

    // As root may, the program overrides the files' modes.
    for (String change :
        List.of("for f in in/*; do echo more >>\"$f\"; done", ": >\"$MYCELIUM_INPUTS/new\"")) {
      edit("chmod -R u+w \"$MYCELIUM_INPUTS\"; %s; : >out".formatted(change));
      assertThat(run(dir, 1, path)).contains("has changed its inputs");
    }
    edit("cat in/* >out; ls \"$MYCELIUM_INPUTS\" >>out");
    assertThat(run(dir, 0, path)).contains("run-3");
    assertThat(dir.resolve("run-3/outputs/out")).hasContent("content\nin");
    assertThat(dir.resolve("run-3/work/" + FILE)).hasBinaryContent(CONTENT);
  }

  @Test
  void outputs_thatANodeRefuses_failTheRun() throws Exception {
    publish("", "command: [a=b.sh], workdir: scratch, outputs: ['*.txt']", "");
    assertThat(reproduce().code()).isZero();
    Map<String, String> refused =
        Map.of(
            "ln -s \"$MYCELIUM_INPUTS\"/in/* \"$MYCELIUM_OUTPUTS/b\"", "nor a link to one",
            "cd \"$MYCELIUM_OUTPUTS\"; : >b; ln -s \"$PWD/b\" c", "nor a link to one",
            "ln -s ../../stdin \"$MYCELIUM_OUTPUTS/b\"", "nor a link to one",
            "mkfifo \"$MYCELIUM_OUTPUTS/b\"", "nor a link to one",
            ": >\"$TMPDIR/b\"; ln -s \"$TMPDIR/b\" b.txt", "nor a link to one",
            "ln -s none b.txt", "nor a link to one",
            "echo other >\"$MYCELIUM_OUTPUTS/a.txt\"", "differs between",
            ": >'b\\c.txt'", "choose another name",
            ": >\"$MYCELIUM_OUTPUTS/b\nc\"", "choose another name",
            "cd \"$MYCELIUM_OUTPUTS\"; d=$(printf %0200d 0); mkdir $d; : >$d/$d", "255 bytes");

    for (Map.Entry<String, String> each : refused.entrySet()) {
      edit("echo a >a.txt; " + each.getKey());
      assertThat(run(dir, 1)).as(each.getKey()).contains(each.getValue());
    }
    edit("ln -s none b.txt; exit 3");
    assertThat(run(dir, 3)).doesNotContain("nor a link");
    edit(
        "mv in/* a.txt; ln -s a.txt b.txt; cp a.txt \"$MYCELIUM_OUTPUTS\"; ln -s a.txt ../outputs/c");
    assertThat(run(dir, 0)).contains("run-12");
    assertThat(dir.resolve("run-12/outputs").toFile().list()).containsOnly("a.txt", "b.txt", "c");
  }

  private void edit(String script) throws IOException {
    Path file = dir.resolve("component/a=b.sh");
    Files.delete(file);
    assertThat(Files.writeString(file, "#!/bin/sh\n" + script).toFile().setExecutable(true))
        .isTrue();
  }

  @Test
  void setting_inTheCommand_comesFromTheUser() throws Exception {
    publish("", "command: [a=b.sh, $MYCELIUM_SETTING_MODE]", "echo \"$1\"");
    assertThat(reproduce().code()).isZero();

    assertThat(run(dir, 2)).contains("MYCELIUM_SETTING_MODE", "export this setting");
    assertThat(run(dir, 0, "MYCELIUM_SETTING_MODE=a *")).endsWith("a *\n");
  }

  @Test
  void task_cancelledBetweenAttempts_hasTheReleaseOfItsLastOne() throws Exception {
    publish("", "command: [a=b.sh]", "echo again");
    facts.remove("release");
    facts.putAll(Map.of("component", "app", "version", "0.1.0", "state", "submitted"));
    Files.createDirectory(dir);
    assertRefused("wait for its end");

    facts.put("state", "cancelled");
    assertThat(reproduce().said()).contains("Fetched app@0.1.0");
    assertThat(run(dir, 0)).endsWith("again\n");
  }

  @Test
  void refusals_sayWhy_andLeaveTheFolderAsItWas() throws Exception {
    publish("", "command: [a=b.sh, $MYCELIUM_INPUT_WORD]", "");
    Path own = Files.writeString(Files.createDirectory(dir).resolve("run.sh"), "mine");
    assertThat(reproduce().said()).contains("not an empty folder");
    assertThat(own).hasContent("mine");
    Files.delete(own);

    answers.remove("/v1/files/" + INPUT.digest());
    assertRefused("an input file has expired");
    answers.put("/v1/tasks/t/input", new byte[] {'a'});
    assertRefused("$MYCELIUM_INPUT_WORD, which is not set");
    facts.put("operation", "other");
    assertRefused("has no operation 'other'");
    releases.say(new ReleaseStatement.Revoke(new ComponentId("app"), Version.parse("0.1.0"), "x"));
    assertRefused("release is revoked");
    facts.remove("release");
    assertRefused("before it ran");
    facts.put("state", "running");
    assertRefused("wait for its end");
    facts.put("content", "erased");
    assertRefused("was erased");
  }

  private void assertRefused(String why) throws IOException {
    ScriptedNode.Ran ran = reproduce();
    assertThat(ran.said()).contains(why);
    assertThat(ran.code()).isOne();
    assertThat(dir).isEmptyDirectory();
  }

  private void publish(String fields, String operation, String script) throws IOException {
    Path folder = Files.createDirectories(temp.resolve("app"));
    Files.writeString(
        folder.resolve("component.yaml"),
        "component: app\n%s\noperations: {main: {%s}}".formatted(fields, operation));
    Path file = Files.writeString(folder.resolve("a=b.sh"), "#!/bin/sh\n" + script);
    assertThat(file.toFile().setExecutable(true)).isTrue();
    try (ProgramFolder program = ProgramFolder.read(folder, null)) {
      releases.publish(program.bundle(), releases.newKey());
    }
  }

  private ScriptedNode.Ran reproduce() throws IOException {
    try (ScriptedNode node =
        new ScriptedNode(
            temp.resolve("fleet"),
            (path, query) ->
                path.equals("/v1/statements")
                    ? releases.page(query)
                    : answers.getOrDefault(path, 404))) {
      return node.run("task reproduce t --dir " + dir);
    }
  }

  private String run(Path folder, int status) throws Exception {
    return run(folder, status, "LEAK=1");
  }

  private String run(Path folder, int status, String variable) throws Exception {
    Process process =
        new ProcessBuilder("env", variable, folder.resolve("run.sh").toString())
            .directory(temp.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(status);
    return said;
  }
}
