package io.mycelium.testbed.authoring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The releases that {@code publish} and {@code dev} make of images and conda environments. */
@Tag("images")
final class ImagePublishingEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  private static final String ECHO = "operations: {main: {command: [sh, -c, 'echo $WORD']}}";

  /** The image {@code again} has another digest than {@code one}, but the same files and ENV. */
  @BeforeAll
  static void makeImages() throws Exception {
    Fleet fleet = FLEET.fleet();
    Shell.program(
        Files.createDirectories(fleet.work().resolve("programs")).resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    shell(
        """
        mycelium release install-bundled image-tools
        mkdir -p root/bin; cp "$(command -v busybox)" root/bin
        for name in sh sleep cat; do ln -s busybox root/bin/$name; done
        tar -cf layer.tar -C root .
        umoci init --layout layout; umoci new --image layout:base
        umoci raw add-layer --image layout:base layer.tar
        umoci config --image layout:base --tag one --config.env WORD=first-secret
        umoci config --image layout:base --tag two --config.env WORD=second-secret
        umoci config --image layout:one --tag again --config.label built=again
        umoci config --image layout:base --tag other --architecture s390x
        """);
  }

  @Test
  void withdrawnImage_isNotSignedAgain_butAnotherIs() throws Exception {
    done("publish", folder("stopped", "one"));
    shell("echo >>stopped/component.yaml; echo 'retention: 2h' >>stopped/component.yaml");
    assertThat(done("publish", FLEET.fleet().work().resolve("stopped").toString()))
        .contains("stopped.image 0.1.1 has");
    done("release", "revoke", "stopped.image", "0.1.0", "--reason", "unsafe", "--key", root());
    assertThat(
            FLEET
                .fleet()
                .verbs()
                .refused("publish", FLEET.fleet().work().resolve("stopped").toString()))
        .contains("stopped.image 0.1.0", "revoked");
    for (String tag : new String[] {"one", "again"}) {
      assertThat(FLEET.fleet().verbs().refused("publish", folder("stopped", tag)))
          .contains("stopped.image 0.1.0", "revoked", "unsafe", "other content");
    }
    assertThat(done("publish", folder("stopped", "two"))).contains("stopped.image 0.1.2 has");
    done("release", "yank", "stopped.image", "0.1.2", "--reason", "slow", "--key", root());
    assertThat(FLEET.fleet().verbs().refused("publish", folder("stopped", "two")))
        .contains("stopped.image 0.1.2", "yanked");
  }

  @Test
  void publishedProgram_keepsItsOwnImage_whateverHappensToDevelopmentBuilds() throws Exception {
    dev(folder("both", "one"));
    assertThat(done("publish", folder("both", "one"))).contains("both.image 0.1.1 has");
    assertThat(dev(folder("both", "two"))).contains("both.image 0.1.2 has");
    assertThat(dev(folder("both", "one"))).contains("both.image 0.1.3 has");
    assertThat(done("publish", folder("both", "one"))).contains("both.image 0.1.1 already has");
    assertThat(done("publish", folder("both", "other"), "--platform", "linux-s390x"))
        .contains("both.image 0.1.1 has");
    shell("mycelium keys revoke '%s' --reason lost".formatted(file("development.pub")));
    assertThat(done("publish", folder("both", "two"))).contains("both.image 0.1.4 has");
    assertThat(done("run", "both", "main")).contains("second-secret");
  }

  @Test
  void index_throughAProxy_givesOneVersionForTwoPlatforms_andNoValueOfEnvToTheLog()
      throws Exception {
    shell(
        """
        entry() {
          printf '{"digest":"sha256:%s","platform":{"os":"linux","architecture":"%s"}}' \\
            "$(skopeo inspect --raw "oci:layout:$1" | sha256sum | cut -c-64)" "$2"
        }
        echo "{\\"manifests\\":[$(entry one "$(uname -m)"),$(entry other s390x)]}" >layout/blobs/sha256/latest
        """);
    write("far", "component.yaml", "component: far\nimage: http://registry.invalid/far\n" + ECHO);
    HttpServer proxy = serve(path -> path.replaceFirst(".*[:/]", "layout/blobs/sha256/"));
    try {
      assertThat(
              shell(
                  "export http_proxy=127.0.0.1:%d no_proxy=; mycelium publish far; mycelium publish far --platform linux-s390x"
                      .formatted(proxy.getAddress().getPort())))
          .contains("far 0.1.0 for linux-s390x is published")
          .doesNotContain("0.1.1");
    } finally {
      proxy.stop(0);
    }
    assertThat(done("run", "far", "main")).contains("first-secret");
    assertThat(statements())
        .anyMatch(is -> is.contains("registry.invalid/far"))
        .noneMatch(is -> is.contains("-secret"));
  }

  @Test
  void environment_ofAPrivateChannel_runsOverAnImage_andKeepsItsTokenHere() throws Exception {
    shell(
        """
        mkdir -p package/{info,share} channel/noarch; echo from-conda >package/share/word
        about='"name":"word","version":"1","build":"0","build_number":0,"depends":[],"subdir":"noarch"'
        echo "{$about}" >package/info/index.json; echo share/word >package/info/files
        file=channel/noarch/word-1-0.tar.bz2; tar -cf - -C package info share | busybox bzip2 >$file
        echo "{\\"packages\\":{\\"${file##*/}\\":{$about,\\"sha256\\":\\"$(sha256sum $file | cut -c-64)\\"}}}" >channel/noarch/repodata.json
        """);
    write(
        "mixed",
        "component.yaml",
        "component: mixed\nimage: oci:../layout:base\nconda: environment.yml\noperations: {main: {command: [cat, /opt/env/share/word]}}");
    HttpServer channel =
        serve(
            path -> path.startsWith("/t/my-token/") ? path.substring("/t/my-token/".length()) : "");
    try {
      write(
          "mixed",
          "environment.yml",
          "channels: ['http://127.0.0.1:%d/t/my-token/channel', nodefaults]\ndependencies: [word]\n"
              .formatted(channel.getAddress().getPort()));
      String publish =
          "HOME=$WORK/home MAMBA_ROOT_PREFIX=$WORK/home MAMBA_NO_RC=true mycelium publish mixed";
      assertThat(shell(publish)).contains("wrote", "with 1 file").doesNotContain("my-token");
      assertThat(shell("sed -i 's/$/\\r/' mixed/environment.*; " + publish))
          .contains("mixed.conda 0.1.0 already has")
          .doesNotContain("wrote");
    } finally {
      channel.stop(0);
    }
    assertThat(done("run", "mixed", "main")).contains("from-conda");
    assertThat(FLEET.fleet().verbs().refused("audit", "exposure", "pkg:conda/word"))
        .containsSubsequence(
            "mixed.conda@0.1.0", "Undecided, since these bundles may have it too:", "mixed@0.1.0");
    assertThat(
            shell(
                "cat mixed/*.lock; find '%s' -path '*/conda-meta/*' -exec cat {} +"
                    .formatted(file(""))))
        .contains("\"url\"")
        .doesNotContain("my-token");
  }

  @Test
  void postLinkScripts_runInOrderAtTheFinalPrefix_andAFailureIsRefused() throws Exception {
    write(
        "linked",
        "component.yaml",
        "component: linked\nconda: a.lock\noperations: {main: {command: [cat, /opt/env/ran]}}\n");
    shell(
        """
        mkdir -p scripts/noarch; echo @EXPLICIT >linked/a.lock
        package() {
          mkdir -p scripts/$1/{bin,info}; echo "$3" >scripts/$1/bin/.$1-post-link.sh
          echo bin/.$1-post-link.sh >scripts/$1/info/files
          printf '{"name":"%s","version":"1","build":"0","build_number":0,"depends":[%s]}' \\
            "$1" "$2" >scripts/$1/info/index.json
          tar -cf - -C scripts/$1 info bin | busybox bzip2 >scripts/noarch/$1-1-0.tar.bz2
          echo "file://$PWD/scripts/noarch/$1-1-0.tar.bz2" >>linked/a.lock
        }
        record='printf "<$PKG_NAME at $PREFIX>" >>$PREFIX/ran'
        package data '"tool >=1"' "$record"'; echo no cache >$PREFIX/.messages.txt'
        package tool '' "$record"'; mkdir -p $PREFIX/etc/conda/activate.d
          echo "export WORD=\\$(cat /opt/env/ran)" >$PREFIX/etc/conda/activate.d/tool.sh'
        package broken '' 'echo no http://me:secret@host/file >&2; exit 3'
        """);
    String publish =
        "HOME=$WORK/home MAMBA_ROOT_PREFIX=$WORK/home MAMBA_NO_RC=true mycelium publish linked";
    assertThat(shell("! " + publish))
        .contains("script of broken failed with status 3", "no http://host/file", "skip-post-link");
    assertThat(shell("! " + publish + " --platform linux-s390x"))
        .contains("publish on one that is linux-s390x");
    assertThat(shell("echo 'skip-post-link: [broken]' >>linked/component.yaml; " + publish))
        .contains("script of data says: no cache", "linked.conda 0.1.0 has");
    assertThat(done("run", "linked", "main"))
        .contains("<tool at /opt/env><data at /opt/env>")
        .containsOnlyOnce("<tool");
    assertThat(FLEET.fleet().verbs().refused("audit", "exposure", "pkg:npm/a"))
        .doesNotContain("linked.conda");
    assertThat(FLEET.fleet().verbs().refused("audit", "exposure", "pkg:cran/a"))
        .containsPattern("linked.conda@\\S+ +only these types");

    write(
        "second",
        "component.yaml",
        "component: second\nconda: ../linked/a.lock\nskip-post-link: [broken]\n" + ECHO);
    assertThat(shell(publish.replace("linked", "second")))
        .contains("linked.conda 0.1.0 has this lock")
        .doesNotContain("no cache");
    assertThat(done("run", "second", "main")).contains("<tool at /opt/env>");
  }

  /** The bytes of all statements of the release log. */
  private static List<String> statements() {
    List<String> all = new ArrayList<>();
    for (int known = -1; known < all.size(); ) {
      known = all.size();
      FLEET
          .fleet()
          .anyReady()
          .api()
          .get("/v1/statements?after=" + known)
          .body()
          .findValuesAsText("statement")
          .forEach(each -> all.add(new String(Base64.getDecoder().decode(each), ISO_8859_1)));
    }
    return all;
  }

  /** Serves the files of the work folder that the paths of requests are mapped to. */
  private static HttpServer serve(UnaryOperator<String> files) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        call -> {
          try (call) {
            Path file = FLEET.fleet().work().resolve(files.apply(call.getRequestURI().getPath()));
            boolean found = Files.isRegularFile(file);
            boolean sent = found && call.getRequestMethod().equals("GET");
            call.sendResponseHeaders(found ? 200 : 404, sent ? Files.size(file) : -1);
            if (sent) {
              Files.copy(file, call.getResponseBody());
            }
          }
        });
    server.start();
    return server;
  }

  private static String folder(String name, String tag) throws IOException {
    write(
        name,
        "component.yaml",
        "component: %s\nimage: oci:../layout:%s\n%s".formatted(name, tag, ECHO));
    return FLEET.fleet().work().resolve(name).toString();
  }

  private static void write(String folder, String name, String text) throws IOException {
    Files.writeString(
        Files.createDirectories(FLEET.fleet().work().resolve(folder)).resolve(name), text);
  }

  private static String root() {
    return file("root.key");
  }

  private static String file(String name) {
    return FLEET.fleet().directory().resolve(name).toString();
  }

  private static String done(String... verb) {
    return FLEET.fleet().verbs().done(verb);
  }

  private static String dev(String folder) throws Exception {
    return shell("mycelium dev '%s' --once".formatted(folder));
  }

  private static String shell(String commands) throws Exception {
    Path work = FLEET.fleet().work();
    Shell.Ended ended = new Shell(work, work.resolve("programs"), work).run(commands);
    assertThat(ended.code()).as("%s%n%s", commands, ended.output()).isZero();
    return ended.output();
  }
}
