package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.confinement.Confinement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Copies of the zero device stand in for a GPU, and a library of GNU tar for its driver. */
@Tag("images")
@SuppressWarnings("NullAway.Init")
final class DeviceMountsTest {
  private static final String PATH = System.getenv().getOrDefault("PATH", "");

  @TempDir private Path folder;

  /** Outside of {@code /tmp}, so that an image needs mount points for it. */
  @TempDir(factory = InVarTmp.class)
  private Path machine;

  private Path tree;
  private ProgramFixture node;

  static final class InVarTmp implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
        throws IOException {
      return Files.createTempDirectory(Path.of("/var/tmp"), "devices").toRealPath();
    }
  }

  @BeforeEach
  void makeAnImageAndADriver() throws Exception {
    tree = Files.createDirectories(folder.resolve("node/fleet/tree"));
    shell(
        """
        mknod gpu0 c 1 5; mknod gpu1 c 1 5; mknod ctl c 1 5; mkdir lib
        driver=$PWD/lib; cd "$0"; mkdir bin
        cp "$(command -v busybox)" bin; ln -s busybox bin/sh; ln -s busybox bin/sleep
        cp "$(command -v tar)" bin/client
        ldd bin/client | grep -o '/[^ ]*' | xargs cp -L --parents -t .
        mv "$(find . -name 'libacl.so*')" "$driver"
        """);
    node = node(PATH, machine.resolve("gpu0"));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void shell(String script) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script, tree.toString());
    assertThat(builder.directory(machine.toFile()).inheritIO().start().waitFor()).isZero();
  }

  private ProgramFixture node(String nodePath, Path device) {
    var driver =
        new HostOffer.Driver(List.of(machine.resolve("ctl")), List.of(machine.resolve("lib")));
    var offer =
        new HostOffer(
            HostOffer.Kind.DEVICES,
            "gpu",
            device,
            false,
            List.of(ProgramFixture.DEMO),
            driver,
            true,
            false);
    ProgramFixture made =
        new ProgramFixture(
            folder.resolve("node"),
            ProgramSettings.Mode.REQUIRED,
            nodePath,
            Confinement.none(""),
            offer);
    made.sandbox = new SandboxSpec("", Map.of(), List.of(), List.of("gpu"), null);
    return made;
  }

  private void assertUsableAt(String place) throws IOException {
    node.env.put("LD_LIBRARY_PATH", "/own");
    assertThat(
            node.run(
                    """
                    set -e; cd %s; echo *; echo $LD_LIBRARY_PATH
                    for each in gpu0 ctl /mycelium/devices/gpu; do head -c 1 $each; done | wc -c
                    test -d /sys/module; ! touch lib/new
                    """
                        .formatted(place))
                .text())
        .isEqualTo("ctl gpu0 lib\n/own:" + place + "/lib\n3\n");
  }

  @Test
  void offer_isAtItsOwnPaths() throws IOException {
    assertUsableAt(machine.toString());
  }

  @Test
  void offer_inAnImage_isAtItsOwnPaths_andItsLibraryIsLoaded() throws IOException {
    var _ = node.image(tree);
    assertUsableAt(machine.toString());
    assertThat(node.run("client --version").text()).startsWith("tar (GNU tar)");
    assertThat(tree.resolve("var")).doesNotExist();

    node.sandbox = SandboxSpec.NONE;
    assertThat(node.run("client --version").text()).contains("failed", "libacl");
    assertThat(node.run("echo /sys/* /var*").text()).isEqualTo("/sys/devices /var*\n");
  }

  @Test
  void offer_behindALinkOfTheImage_isElsewhere() throws IOException {
    Files.createSymbolicLink(tree.resolve("var"), Path.of("/etc"));
    var _ = node.image(tree);
    assertUsableAt("/mycelium/host" + machine);
    assertThat(node.run("client --version").text()).startsWith("tar (GNU tar)");
  }

  @Test
  void offer_inAReadOnlyImage_hasItsPlaceInDev_andItsLibrary() throws Exception {
    shell(
        """
        mkdir tools; bwrap=$(command -v bwrap)
        printf '#!/bin/sh\\ncase $* in *--overlay*) exit 1; esac; exec %s "$@"' $bwrap >tools/bwrap
        chmod +x tools/bwrap
        """);
    node = node(machine.resolve("tools").toString(), Path.of("/dev/zero"));
    assertThat(node.image(tree).confinement().orElseThrow()).contains("read-only");
    assertThat(
            node.run("test -c /dev/zero && test ! -e /mycelium/host/dev && client --version")
                .text())
        .startsWith("tar (GNU tar)");
  }

  @Test
  void shortItem_withADevice_hasASandboxOfItsOwn() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("serial"), machine.resolve("gpu0"));
    node = node(PATH, link);
    node.shareSandboxes();
    assertThat(node.run("test -c %s && echo $$".formatted(link)).text()).isEqualTo("2\n");
  }
}
