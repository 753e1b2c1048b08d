package io.mycelium.testbed.authoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page of {@code examples/}, run from the archives by an ordinary user, with the sandbox
 * required. The fleet has a network namespace without a route out; npm and Maven run outside it.
 */
@Tag("examples")
final class ExamplesEndToEnd {
  private static final Path HOME = Path.of(System.getProperty("mycelium.home")).toAbsolutePath();

  /** Gives pip Debian's copy of the library as a wheel, so that the suite needs no index. */
  private static final String WHEEL =
      """
      mkdir -p wheels/Markdown-3.4.dist-info && cd wheels
      cp -r /usr/lib/python3/dist-packages/markdown .
      printf 'Metadata-Version: 2.1\\nName: Markdown\\nVersion: 3.4\\n' >Markdown-3.4.dist-info/METADATA
      printf 'Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\n' >Markdown-3.4.dist-info/WHEEL
      cp /usr/lib/python3/dist-packages/[Mm]arkdown-*-info/entry_points.txt Markdown-3.4.dist-info
      touch Markdown-3.4.dist-info/RECORD
      /usr/bin/python3 -m zipfile -c Markdown-3.4-py3-none-any.whl markdown Markdown-3.4.dist-info
      cd ..
      """;

  @Test
  void page_doesWhatItSays(@TempDir Path work) throws Exception {
    Path programs = Files.createDirectory(work.resolve("programs"));
    Shell shell = new Shell(work, programs, work);
    install(shell);
    // The namespace lasts until this process's standard input is closed.
    Process namespace =
        new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link set lo up && echo up && cat")
            .start();
    try (var _ = namespace.getOutputStream()) {
      assertThat(namespace.inputReader().readLine()).isEqualTo("up");
      provide(programs, work, namespace.pid());
      try {
        Guide.run(work.resolve("examples/README.md"), shell);
      } finally {
        var _ = shell.run("mycelium down || true; mycelium down --data restored");
      }
    }
  }

  @Test
  void redis_withoutItsSecret_doesNotStart(@TempDir Path work) throws Exception {
    Path programs = Files.createDirectory(work.resolve("programs"));
    Shell.program(programs.resolve("redis-server"), "echo started");

    Shell.Ended ended =
        new Shell(work, programs, work)
            .run(
                "MYCELIUM_STATE=. MYCELIUM_SECRETS=. PORT=1 bash -e '%s/examples/redis/serve.sh'"
                    .formatted(HOME));

    assertThat(ended.code()).isNotZero();
    assertThat(ended.output()).contains("password").doesNotContain("started");
  }

  private static void install(Shell shell) throws IOException, InterruptedException {
    Shell.Ended ended =
        shell.run(
            """
            MYCELIUM_SKIP_BUILD=1 '%s/mycelium' package >archives
            mkdir installed home
            for part in mycelium components; do
              tar -xzf "$(grep -o "^.*/$part-[^/]*gz" archives)" --strip-components=1 -C installed
            done
            cp -r installed/examples .
            %s
            chmod a+rx . && chown -R 65534:65534 home examples
            cd examples
            """
                .formatted(HOME, WHEEL));
    assertThat(ended.code()).as(ended.output()).isZero();
  }

  /** Puts the page's commands on the path. */
  private static void provide(Path programs, Path work, long namespace) throws IOException {
    String asUser =
        """
        exec nsenter --net --target %d setpriv --reuid=65534 --regid=65534 --clear-groups \
        env -i HOME='%s/home' PATH=/usr/local/bin:/usr/bin:/bin MYCELIUM_STARTUP_CACHE=off \
        MYCELIUM_PROGRAMS_SANDBOX=required"""
            .formatted(namespace, work);
    Shell.program(
        programs.resolve("mycelium"),
        "%1$s MYCELIUM_DATA='%2$s/home/fleet' '%2$s/installed/bin/mycelium' \"$@\""
            .formatted(asUser, work));
    for (String client : List.of("curl", "redis-cli")) {
      Shell.program(
          programs.resolve(client),
          "exec nsenter --net --target %d '%s' \"$@\"".formatted(namespace, Shell.onPath(client)));
    }
    Shell.program(
        programs.resolve("python3"),
        "PIP_NO_INDEX=1 PIP_FIND_LINKS='%s/wheels' exec /usr/bin/python3 \"$@\"".formatted(work));
  }
}
