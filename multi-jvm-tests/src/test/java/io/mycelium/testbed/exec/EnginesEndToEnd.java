package io.mycelium.testbed.exec;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Real workflow engines on a member that shares a folder, and a worker that shares none. */
@Tag("engines")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EnginesEndToEnd {
  /** With it, Snakemake polls every second instead of every ten. */
  private static final String QUICKLY = "export CI=true\n";

  private static final String WORKFLOW =
      """
      mkdir -p data scripts && seq 300000 >data/numbers.txt && echo 'lines: 150000' >config.yaml
      cat >scripts/add.py <<'END'
      print("adding", file=open(snakemake.log[0], "w"))
      print(sum(map(int, open(snakemake.input[0]))), file=open(snakemake.output[0], "w"))
      END
      cat >Snakefile <<'END'
      configfile: "config.yaml"
      def sums(wildcards):
          folder = checkpoints.split.get().output[0]
          return expand("sums/{part}.txt", part=sorted(glob_wildcards(folder + "/{part}.txt").part))
      rule total:
          input: sums
          output: "total.txt"
          shell: "cat {input} >{output}"
      checkpoint split:
          input: "data/numbers.txt"
          output: directory("parts")
          shell: "mkdir {output} && split -l {config[lines]} --additional-suffix=.txt {input} {output}/"
      rule add:
          input: "parts/{part}.txt"
          output: "sums/{part}.txt"
          log: "logs/{part}.log"
          resources: mem_mb=100, runtime=5
          script: "scripts/add.py"
      END
      """;

  @AutoClose private final WorkerFleet fleet = new WorkerFleet();
  private final Terminal terminal = new Terminal(fleet);

  EnginesEndToEnd() throws IOException {}

  @BeforeAll
  void publishTheShells() throws Exception {
    fleet.verbs().done("up", "--detach", "--nodes", "1", "--advertise", fleet.address());
    var _ = fleet.join("worker");
    terminal.run(
        "admin",
        """
        mkdir ../shared
        echo "mycelium.programs.folders.work { path = \\"$WORK/shared\\", components = [shell-here], writable = true, same-path = true }" >>../founder/mycelium.conf
        mycelium restart
        mycelium init shell --shell && mycelium publish shell
        mycelium init shell-here --shell && echo 'folders: [work]' >>shell-here/component.yaml && mycelium publish shell-here
        """);
  }

  @Test
  void snakemake_onAWorkerThroughARestart_givesItsOwnOutputs_andAProof() throws Exception {
    terminal.run("alone", WORKFLOW + "snakemake -c1");

    String proof =
        terminal.run(
            "staged",
            QUICKLY
                + WORKFLOW
                + """
                mycelium engine snakemake-profile ../profile -- --on worker-1
                snakemake --profile ../profile >run.txt 2>&1 &
                eventually 'grep -qs Submitted run.txt'
                mycelium restart
                wait $! || { cat run.txt; false; }
                exits 1 grep -E 'has died|no fleet runs' run.txt
                for made in parts sums logs total.txt; do diff -r $made ../alone/$made; done
                mycelium audit attest total.txt --out ../proof
                """);

    assertThat(proof).contains("work/parts/aa.txt", "work/sums/ab.txt", "work/data/numbers.txt");
  }

  @Test
  void snakemake_whenAJobFails_hasItsMessageAndItsLog() throws Exception {
    terminal.run(
        "failing",
        QUICKLY
            + """
            seq 300000 >large.txt
            printf 'rule a:\\n  output: "a"\\n  log: "a.log"\\n  shell: "echo begun >{log}; wc -l large.txt >{output}"\\n' >Snakefile
            mkdir extra && touch extra/.gitkeep
            mycelium engine snakemake-profile profile -- --log extra
            exits 1 snakemake --profile profile
            grep 'large.txt: Permission denied' .snakemake/log/*.log
            test "$(cat a.log)" = begun -a ! -e a
            large=$(mycelium engine submit --cpus 200 -- true)
            eventually "profile/status $large 2>&1 | grep 'waits: .*200'"
            test "$(profile/status "$large" 2>&1)" = running
            mycelium engine cancel "$large"
            greedy=$(mycelium engine submit --memory 50M -- sh -c 'head -c 300M /dev/zero | tail; sleep 9')
            eventually "profile/status $greedy 2>&1 | grep mem_mb"
            id=$(mycelium engine submit -- tail -f /dev/null)
            test "$(profile/status "$id")" = running
            profile/cancel "$id"
            eventually "profile/status $id | grep -qx failed"
            """);
  }

  @Test
  void snakemake_findsTheFilesThatItsProfileReturns_andNoneIsReplacedUnseen() throws Exception {
    terminal.run(
        "covered",
        QUICKLY
            + """
            mkdir extra && echo small >extra/small.txt && seq 300000 >extra/large.txt && touch extra/.gitkeep
            cat >Snakefile <<'END'
            FOUND = sorted(glob_wildcards("extra/{name}.txt").name)
            rule a:
                output: "a"
                shell: "echo {FOUND} $(cat extra/small.txt) | tee extra/new >{output}; chmod -R g+rw extra"
            rule b:
                output: "b"
                shell: "chmod -R u+rw extra; cksum extra/large.txt >{output}"
            rule c:
                output: "c"
                shell: "rm -f extra/.gitkeep; echo more | tee extra/.gitkeep >{output}"
            END
            mycelium engine snakemake-profile profile -- --log extra
            exits 1 snakemake --profile profile --keep-going a b c
            test "$(cat a)" = 'large small small'
            cmp a extra/new
            grep -A1 'files that were not sent' .snakemake/log/*.log | grep extra/large.txt
            grep 'has written extra/.gitkeep, which was not sent' .snakemake/log/*.log
            test ! -e b -a ! -s extra/.gitkeep
            seq 300000 | cmp - extra/large.txt
            """);
  }

  @Test
  void
      snakemake_seesTheNamesAndSizesOfUnsentFiles_whichTakeNoDisk_andGetsItsVariablesAndUndeclaredFiles()
          throws Exception {
    terminal.run(
        "unsent",
        QUICKLY
            + """
            mkdir .hidden ignored absent && touch .hidden/{a,b} ignored/c absent/d && truncate -s 100G huge
            echo /ignored/ >.myceliumignore
            cat >Snakefile <<'END'
            import glob
            FOUND = len(glob.glob(".hidden/*") + glob.glob("*/?"))
            rule a:
                output: "a"
                benchmark: "times/a b.tsv"
                shell: "sleep 1; echo {FOUND} $(stat -c %s huge) >{output}; echo ${{MINQ:-0}} | tee -a table >a.index"
            END
            export MINQ=30 && echo old >table
            mycelium engine snakemake-profile undecided
            exits 1 snakemake --profile undecided 2>refusal && grep -e '--env MINQ' refusal
            mycelium engine snakemake-profile profile -- --without absent --env MINQ
            snakemake --profile profile
            test "$(cat table a.index | xargs)" = 'old 30 30'
            test "$(cat a)" = '3 107374182400'
            grep -E '^1[.][0-9]+\\s0:00:01' 'times/a b.tsv'
            """);
  }

  @Test
  void snakemake_getsTheHiddenFilesOfItsJobs_andAJobFailsForAHiddenFolder() throws Exception {
    terminal.run(
        "hidden",
        QUICKLY
            + """
            echo mine >.mine && echo 21 >k21 && echo 31 >k31
            mkdir .set && touch .set/key .set/tool && chmod +x .set/tool
            cat >Snakefile <<'END'
            rule b:
                input: "out/a"
                output: "b"
                shell: "cat out/.index >{output}"
            rule a:
                input: ".set/key", ".set/tool"
                output: "out/a"
                shell: "echo index >out/.index; touch .done .mine {input} {output}; cp -p k31 k21"
            END
            mycelium engine snakemake-profile profile
            snakemake --profile profile
            test -f .done
            test "$(cat out/.index .mine b k21 | xargs)" = 'index mine index 31'
            printf 'rule c:\\n  output: "c"\\n  shell: "mkdir .cache; touch .cache/x c"\\n' >Snakefile
            if snakemake --profile profile >refused 2>&1; then exit 1; fi
            grep -q '|   .cache$' refused
            mycelium engine snakemake-profile lenient -- --without .cache
            snakemake --profile lenient
            test ! -e .cache
            rm c
            mycelium engine snakemake-profile declared -- --log ./.cache/
            sed -i 's/mkdir/& -p/' Snakefile
            snakemake --profile declared
            test -f .cache/x
            """);
  }

  @Test
  void status_outlastsAFailedList_andCromwellEndsAJobOnlyAtItsEnd() throws Exception {
    String checkAlive = cromwellConfiguration().split("check-alive = \"", 2)[1].split("\"\n", 2)[0];
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext("/", EnginesEndToEnd::answerWithTheStateInTheName);
    node.start();
    try {
      terminal.run(
          "scripted",
          """
          mkdir .mycelium-jobs && touch .mycelium-jobs/{running,other}.json
          mycelium() { command mycelium "$@" --url http://127.0.0.1:%d; }
          alive() { job_id=$1; %s; }
          test "$(mycelium engine status running)" = running
          test ! -e .mycelium-jobs/other.running
          exits 0 alive running
          exits 0 alive refused
          exits 1 alive succeeded
          """
              .formatted(node.getAddress().getPort(), checkAlive));
    } finally {
      node.stop(0);
    }
  }

  /** Refuses every request but those for the tasks "running" and "succeeded". */
  private static void answerWithTheStateInTheName(HttpExchange exchange) throws IOException {
    String name = exchange.getRequestURI().getPath().replace("/v1/tasks/", "");
    boolean isKnown = name.matches("running|succeeded");
    String body =
        isKnown
            ? "{'name': '%1$s', 'facts': {'state': '%1$s'}}".formatted(name)
            : "{'error': {'code': 'forbidden', 'message': 'refused'}}";
    try (exchange) {
      exchange.sendResponseHeaders(isKnown ? 200 : 403, 0);
      exchange.getResponseBody().write(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
  }

  private static String cromwellConfiguration() throws IOException {
    String page = Files.readString(Internals.home().resolve("docs/operating/engines.md"));
    return page.split("```hocon\n", 2)[1].split("```", 2)[0];
  }

  @Test
  void snakemake_inASharedFolder_copiesNothing() throws Exception {
    String refusal =
        terminal.run(
            "shared/snakemake",
            QUICKLY
                + """
                printf 'rule a:\\n  output: "a"\\n  resources: mem_mb=100\\n  shell: "echo $MYCELIUM_MEMORY_BYTES | tee undeclared >{output}"\\n' >Snakefile
                mycelium engine snakemake-profile profile -- --shared --shell shell-here
                snakemake --profile profile
                test "$(cat a undeclared | xargs)" = '300000000 300000000'
                exits 255 mycelium exec --shell shell-here --in a --out a -- true
                """);

    assertThat(refusal).contains("which the node provides");
  }

  @Test
  void cromwell_withTheConfigurationOfTheManual_runsAScatter() throws Exception {
    Files.writeString(
        Files.createDirectories(fleet.work().resolve("shared/cromwell")).resolve("fleet.conf"),
        cromwellConfiguration().replace("--shared", "--shared --shell shell-here"));

    terminal.run(
        "shared/cromwell",
        """
        cat >workflow.wdl <<'END'
        version 1.0
        task square {
          input { Int n }
          command <<< echo "$((~{n} * ~{n})) in $MYCELIUM_MEMORY_BYTES" >>>
          runtime { memory: "100 MiB" minutes: 5 }
          output { String line = read_string(stdout()) }
        }
        workflow squares {
          scatter (n in [2, 3]) { call square { input: n = n } }
          output { Array[String] lines = square.line }
        }
        END
        env -u JAVA_HOME cromwell -Dconfig.file=fleet.conf run workflow.wdl >run.txt 2>&1 || { tail -n 60 run.txt; false; }
        grep -F '"squares.lines": ["4 in 104857600", "9 in 104857600"]' run.txt || { tail -n 60 run.txt; false; }
        """);
  }
}
