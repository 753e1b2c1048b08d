package io.mycelium.testbed.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Unsigned commands on a member and a worker: their files, streams, signals and rights. */
@Tag("exec")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ExecEndToEnd {
  private static final String INDIRECT = "runs only as a new, single task";

  @AutoClose private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();
  private final Terminal terminal = new Terminal(fleet);

  ExecEndToEnd() throws IOException {}

  @BeforeAll
  void publishTheShell() throws Exception {
    verbs.done("up", "--detach", "--nodes", "1", "--advertise", fleet.address());
    var _ = fleet.join("worker");
    verbs.done(
        "release",
        "install-bundled",
        "pipelines",
        "security-services",
        "--home",
        Internals.home().toString());
    String output =
        terminal.run(
            "admin",
            """
            exits 255 mycelium exec -- true
            exits 1 mycelium release install-bundled shell
            mycelium init shell --shell && mycelium publish shell
            """);
    assertThat(output).contains("mycelium init shell --shell", "'shell' is not bundled");
  }

  @Test
  void files_keepTheirPathsAndModes_andOnlyDeclaredOnesComeBack() throws Exception {
    String output =
        terminal.run(
            "my project",
            """
            mkdir -p data scripts/empty results/tree ../ref
            seq 30000 >data/a.txt && echo reference >../ref/r && echo mine >results/tree/mine
            cat >scripts/go <<'END'
            #!/bin/sh -e
            test -d scripts/empty && test ! -e /mycelium/state && test ! -L data/a.txt
            pwd >results/pwd && cat ../ref/r >results/1.ref && echo no >results/other
            mkdir -p results/tree/void && cp scripts/go results/tree/ && ln -s ../../data/a.txt results/tree/a
            printf '[%s]' "$@"
            END
            chmod +x scripts/go
            mycelium exec --on worker-1 --in data/a.txt --in scripts --in ../ref/r --out results/pwd \\
              --out 'results/*.ref' --out results/tree --memory 64M -- scripts/go 'a b' "it's" '$HOME' '' '"' --help
            test "$(cat results/pwd results/1.ref results/tree/mine)" = "$(printf '%s\\nreference\\nmine' "$(pwd -P)")"
            test -x results/tree/go -a -d results/tree/void -a ! -x results/pwd -a ! -e results/other
            cmp data/a.txt results/tree/a
            test -z "$(find . -name '.mycelium*')"
            mycelium audit attest results/pwd --out proof
            """);

    assertThat(output).contains("[a b][it's][$HOME][][\"][--help]", "scripts/go 'a b'");
  }

  @Test
  void streamsAndStatus_areThoseOfTheCommand() throws Exception {
    String output =
        terminal.run(
            "streams",
            """
            exits 3 mycelium exec --log run.log --out half -- sh -c 'printf "a\\0b"; echo oops >&2; echo why >run.log; : >half; exit 3' >out 2>err
            printf 'a\\0b' | cmp - out
            test "$(cat err run.log)" = "$(printf 'oops\\nwhy')" -a ! -e half
            mycelium exec -- seq 50000 | cmp - <(seq 50000)
            mycelium exec -- sh -c 'false | true; false; echo lenient'
            mycelium exec --id live -- seq 3 | cmp - <(seq 3)
            mycelium exec --id live --buffer -- seq 3 | cmp - <(seq 3)
            for odd in %20000s 'a\\0b' 'a\\rb\\r' '\\033[1ma\\033[0m' '\\360\\237\\222' '\\n \\177' '\\303\\244\\t\\342\\200\\256'; do
              mycelium exec -- printf "first\\n$odd\\nlast" 2>err | cmp - <(printf "first\\n$odd\\nlast")
              test ! -s err
            done
            exits 3 mycelium exec -- sh -c 'seq 3; printf %20000s x; exit 3' >long
            { seq 3; printf %20000s x; } | cmp - long
            mycelium config set tasks.erasable true
            exits 1 mycelium exec -- cat
            exits 3 mycelium exec -- sh -c 'seq 3; printf end; exit 3' >short
            { seq 3; printf end; } | cmp - short
            mycelium config set tasks.erasable false
            (mycelium exec --id piped -- sh -c 'while sleep 0.2; do echo y; done' || true) | head -1
            mycelium describe task piped | grep cancelled
            exits 127 mycelium exec -- no-such-tool
            exits 255 mycelium exec --time-limit 1s -- tail -f /dev/null
            """);

    assertThat(output).contains("lenient", "has no program 'no-such-tool'", "Bad file descriptor");
  }

  @Test
  void badPaths_areRefused_andNoLocalFileChanges() throws Exception {
    String output =
        terminal.run(
            "bad",
            """
            echo old >kept && ln -s kept link
            exits 255 mycelium exec --in absent -- true
            exits 255 mycelium exec --in /etc/passwd -- true
            exits 255 mycelium exec --out ../x -- true
            exits 255 mycelium exec --out 'li*' -- sh -c 'echo new >link'
            exits 255 mycelium exec --out kept --out lost -- sh -c 'echo new >kept'
            exits 255 mycelium exec --out kept -- ln -s /etc/passwd kept
            exits 255 mycelium exec --shared -- true
            test "$(cat kept)" = old -a "$(ls -A | xargs)" = 'kept link'
            """);

    assertThat(output)
        .contains(
            "the input absent does not exist",
            "would hide the sandbox's own /etc",
            "has '..'",
            "through the link",
            "has not written the output lost",
            "a link that leads to no file in",
            "does not share");
  }

  @Test
  void each_runsEveryItem_andReuseRunsNoneAgain() throws Exception {
    String output =
        terminal.run(
            "each",
            """
            mkdir in && echo a >in/a.txt && echo b >'in/b c.txt'
            for round in 1 2; do
              rm -rf out
              mycelium exec --reuse --each 'in/*.txt' --out 'out/{/.}.up' -- sh -c 'tr a-z A-Z <"$0" >"$1"' {} 'out/{/.}.up'
              test "$(cat out/a.up 'out/b c.up' | xargs)" = 'A B'
            done
            printf '0\\n4\\n' | exits 4 mycelium exec --each-line - -- sh -c 'echo "item $0"; exit $0' {}
            exits 255 mycelium exec --each 'in/*.txt' --out same -- cp {} same
            """);

    assertThat(output).contains("item 0", "item 4", "status 4 for 4", "would both write");
    assertThat(output.lines().filter(line -> line.contains("reusing task"))).hasSize(2);
  }

  @Test
  void interrupt_cancels_whileAnotherSignalAndARestartLoseNothing() throws Exception {
    String output =
        terminal.run(
            "signals",
            """
            env --default-signal=INT mycelium exec --id stopped -- sh -c 'echo begun; echo noted >&2; tail -f /dev/null' >out 2>err &
            eventually 'grep -qs begun out && grep -qs noted err'
            kill -INT $! && exits 130 wait $!
            mycelium wait task stopped --for state=cancelled

            slow=(--id kept --on worker-1 --out done -- sh -c 'echo begun >&2; timeout 4 tail -f /dev/null; echo $MYCELIUM_ATTEMPT >done')
            mycelium exec "${slow[@]}" 2>first &
            eventually 'grep -qs begun first'
            kill -TERM $! && exits 143 wait $!
            mycelium exec "${slow[@]}" 2>second &
            eventually 'grep -qs begun second'
            mycelium restart
            wait $!
            test "$(cat done)" = 1
            cat first
            """);

    assertThat(output).contains("repeat the command with --id kept");
  }

  @Test
  void output_ofACommandThatStartsAgain_isExactOrRefused() throws Exception {
    String output =
        terminal.run(
            "again",
            """
            go='echo begun$0; test $MYCELIUM_ATTEMPT != 1 || tail -f /dev/null; echo ended'
            mycelium exec --on node-1 -- sh -c "$go" '' >same &
            same=$!
            mycelium exec --on node-1 -- sh -c "${go/\\$0/\\$MYCELIUM_ATTEMPT}" >other &
            eventually 'grep -qs begun same && grep -qs begun1 other'
            mycelium down && mycelium up --detach
            wait $same
            printf 'begun\\nended\\n' | cmp - same
            exits 255 wait $!
            """);

    assertThat(output).contains("the printed lines differ");
  }

  @Test
  void each_afterAKillAndThroughARestart_isContinuedByTheSameCommand() throws Exception {
    String output =
        terminal.run(
            "continued",
            """
            printf 'a\\nb\\nc\\n' >items
            each=(exec --each-line items --parallel 2 --where door=open --out 'out/{}' -- sh -c 'echo $MYCELIUM_TASK >out/$0' {})
            mycelium "${each[@]}" &
            eventually 'mycelium get tasks --component shell --state submitted | grep -o "exec-[0-9a-f-]*-2 " >begun'
            kill -KILL $! && exits 137 wait $!
            touch -d '25 hours ago' "$XDG_CACHE_HOME"/mycelium/calls/*
            exits 255 mycelium "${each[@]}" 2>old
            grep -F "add '--id $(sed 's/-2 //' begun)' to continue it" old
            touch "$XDG_CACHE_HOME"/mycelium/calls/*
            mycelium "${each[@]}" 2>second &
            eventually 'grep -qs continuing second'
            mycelium restart
            mycelium config set labels.door open --on node=node-1
            wait $! || { cat second; false; }
            test "$(cat out/b)" = $(cat begun) -a -s out/a -a -s out/c
            mycelium "${each[@]}"
            test "$(cat out/b)" != $(cat begun)
            """);

    assertThat(output).doesNotContain("continuing");
  }

  @Test
  void securityPolicy_appliesAlsoToAnAdminsCommands() throws Exception {
    String output =
        terminal.run(
            "policy",
            """
            echo "deny task no-commands: task.operation == 'mycelium.exec'" | mycelium policy set -
            trap 'mycelium policy clear' EXIT
            exits 255 mycelium exec -- true 2>err
            exits 255 mycelium exec --reuse -- true 2>>err
            exits 1 mycelium engine submit -- true 2>>err
            cat err
            """);

    assertThat(output.lines().filter(line -> line.contains("rule 'no-commands'"))).hasSize(3);
  }

  @Test
  void right_isThatOfTheTokenWhichSuppliesTheCommand() throws Exception {
    String output =
        terminal.run(
            "rights",
            """
            as() { MYCELIUM_TOKEN=$(cat "$1") mycelium "${@:2}"; }
            mycelium token create plain --role operator >plain
            mycelium token create wide --role operator --components 's*' >wide
            mycelium token create named --role operator --components shell >named
            exits 255 as plain exec -- true
            exits 255 as wide exec --reuse -- true
            as named exec --out made -- touch made && test -f made
            exits 1 as named exec --id theirs -- false
            printf 'pipeline: p\\nsteps: {one: {run: shell/mycelium.exec, with: {command: id, workdir: /tmp}}}\\noutputs: [one]\\n' >p.yaml
            exits 1 as plain pipelines run p.yaml --id run-of-plain
            echo 1 >lines
            """);
    assertThat(output)
        .contains("'plain' may not run unsigned", "'wide' may not run unsigned", INDIRECT);

    String work = " --component shell --operation mycelium.exec";
    for (String command :
        List.of(
            "task retry theirs",
            "task rerun theirs",
            "task retry run-of-plain --wait",
            "run shell mycelium.exec --each-line " + fleet.work().resolve("rights/lines"),
            "schedule add s --cron @daily" + work,
            "resident add r --on all" + work,
            "service add v --port 18099" + work)) {
      assertThat(verbs.refused(command.split(" ", -1))).as(command).contains(INDIRECT);
    }
    assertThat(verbs.refused("task", "reproduce", "theirs", "--dir", fleet.work() + "/copy"))
        .contains("nobody has signed its command");
  }

  @Test
  void revocation_leavesAWaitingCommand_asItLeavesEveryWaitingTask() throws Exception {
    terminal.run(
        "revoked",
        """
        mycelium init signed && mycelium publish signed
        token=$(mycelium token create leaver --role operator --components shell,signed)
        submit() { MYCELIUM_TOKEN=$token mycelium task submit --where gate=open --id "$@"; }
        submit of-signed --component signed --operation main
        submit of-shell --component shell --operation mycelium.exec --input '{"command": "true", "workdir": "/tmp"}'
        mycelium token revoke leaver
        eventually "! MYCELIUM_TOKEN=$token mycelium get nodes"
        MYCELIUM_TOKEN=$token exits 255 mycelium exec -- true
        mycelium config set labels.gate open --on node=node-1
        for task in of-signed of-shell; do mycelium wait task $task --for state=succeeded; done
        """);
  }
}
