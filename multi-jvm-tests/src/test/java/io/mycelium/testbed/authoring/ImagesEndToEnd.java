package io.mycelium.testbed.authoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A founder and a worker without Python, both of an ordinary user, and a real registry. They share
 * a network namespace without a route out; mmdebstrap and micromamba run outside it.
 */
@Tag("images")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class ImagesEndToEnd {
  private static final Path HOME = Internals.home().toAbsolutePath();
  private Shell shell;
  private Process namespace;

  @BeforeAll
  void start(@TempDir Path work) throws Exception {
    shell = new Shell(work, Files.createDirectory(work.resolve("programs")), work);
    // The namespace lasts until this process's standard input is closed.
    namespace =
        new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link set lo up && echo up && cat")
            .start();
    assertThat(namespace.inputReader().readLine()).isEqualTo("up");
    done(
        "bash '%1$s/multi-jvm-tests/src/test/resources/images-fleet.sh' '%1$s' %2$d %3$d; cd examples"
            .formatted(HOME, namespace.pid(), ProcessHandle.current().pid()));
    assertThat(refused("mycelium init early --image oci:layout:base; mycelium publish early"))
        .contains("release install-bundled image-tools", "components-");
    done("mycelium release install-bundled image-tools");
  }

  @AfterAll
  void stop() throws Exception {
    try (var _ = namespace.getOutputStream()) {
      var _ =
          shell.run(
              "set +e; kill $(cat $WORK/registry.pid); mycelium down --data $WORK/home/worker; mycelium down");
    }
  }

  @Test
  void page_doesWhatItSays() throws Exception {
    Guide.run(HOME.resolve("docs/authors/images.md"), shell);
    assertThat(refused("mycelium audit exposure pkg:pypi/numpy"))
        .contains("debian.image@", "numpy.conda@");
    assertThat(
            refused(
"""
sed -i /^user/d debian/component.yaml; mycelium publish debian
mycelium run debian serve --on worker-1 --id root --timeout 120 ||
  { mycelium audit why task root; false; }
"""))
        .contains("debian.image 0.1.0 already has", "only one user", "set 'user'");
    assertThat(refused("sed -i s/numpy/numpy=99/ numpy/environment.yml; mycelium publish numpy"))
        .contains("numpy =99");
    assertThat(
            refused(
                "printf 'channels: [conda-forge]\\ndependencies: [tzdata]\\nvariables: {A: b}' >numpy/environment.yml; mycelium publish numpy"))
        .contains("variables.A", "set it in 'env'");
  }

  @Test
  void image_fromARegistry_runsItsEntryPoint_andFollowsItsTag() throws Exception {
    assertThat(
            done(
                "push base app; mycelium init app --image localhost:5000/app; mycelium publish app; mycelium run app main --on worker-1"))
        .contains("hello from /srv as 7");
    assertThat(done("push more app; mycelium publish app; mycelium run app main --on worker-1"))
        .contains("app.image 0.1.1 has", "before, it was");
    assertThat(
            done(
                "find $WORK/home/worker/nodes/*/cache/bundles/*/content -type f -links +1 -size +500k -size -1100k"))
        .as("the common layer")
        .isNotBlank();
    assertThat(refused("mycelium publish app --platform linux-s390x"))
        .contains("not for linux-s390x");
    assertThat(refused("rm $WORK/auth.json; mycelium publish app")).contains("docker login");
  }

  @Test
  void image_isNewForEachItem_andNamedByTheAudit_andRevocable() throws Exception {
    done("skopeo copy -q oci:layout:base docker-archive:saved.tar; mkdir in; touch in/{a,b,c}");
    publish(
        "saved",
        """
        image: docker-archive:../saved.tar
        operations:
          main: {command: [sh, -c, 'mkdir /new && rm /bin/ls && (sleep 0.2; echo late >$MYCELIUM_OUTPUTS/x) || true &']}
          stay: {command: [sleep, 601]}""");
    assertThat(
            done(
                "mycelium run saved main --each 'in/*' --batch 3 --output-dir out; mycelium audit why file out/c/x"))
        .contains(
            "3 of 3 succeeded",
            "in the image docker-archive:../saved.tar (sha256:"
                + done("skopeo inspect --raw --config docker-archive:saved.tar | sha256sum")
                    .substring(0, 64));
    done("mycelium task submit --component saved --operation stay; await 'own ^sleep.601$'");
    done(
        "mycelium release revoke saved.image 0.1.0 --reason test --key $WORK/home/fleet/root.key; await '! own ^sleep.601$'");
    assertThat(refused("mycelium run saved main")).contains("revoked");
  }

  @Test
  void image_withoutAShell_runsAndStops_andLeavesTheCache() throws Exception {
    publish(
        "bare",
        """
        image: oci:../layout:bare
        retention: 1s
        operations:
          main: {command: [/busybox, ls, /]}
          stay: {command: [/busybox, sleep, 602]}""");
    assertThat(done("mycelium run bare main")).contains("busybox").doesNotContain("usr");
    assertThat(refused("mycelium run bare stay --time-limit 1s")).contains("time");
    done(
        "await '! own ^/busybox.sleep.602$'; await '! ls $WORK/home/*/nodes/*/cache/bundles/*.trees/*/busybox'");
  }

  @Test
  void folderAndDevice_reachOnlyTheNamedProgram_onTheirMachine() throws Exception {
    String asking =
        """
        folders: [data, drop]
        devices: [zeros]
        operations:
          main:
            command:
            - sh
            - -ec
            - cd /mycelium; cp folders/data/x folders/drop; head -c 3 devices/zeros >outputs/z; ! touch folders/data/y""";
    publish("reader", asking);
    assertThat(
            done(
                "mycelium run reader main --output-dir read; cat $WORK/home/drop/x; mycelium audit why file read/z"))
        .contains(
            "offered", "node-1", "folder 'data' and folder 'drop' and device 'zeros' in reach");
    assertThat(refused("mycelium run reader main --on worker-1 --timeout 2"))
        .contains("mycelium.programs.folders.data {");
    publish("other", asking.replace("data, drop", "data, all"));
    assertThat(refused("mycelium run other main --on node-1 --timeout 2"))
        .contains("components = [other]", "overlaps the fleet's directory");
    assertThat(refused("mycelium config set programs.folders.more.path /srv"))
        .contains("no live setting");
  }

  @Test
  void exclusiveDevice_isAtItsOwnPathsInAnImage_forOneTaskAtATime() throws Exception {
    publish(
        "trainer",
        """
        image: oci:../layout:base
        devices: [gpu]
        operations:
          hold: {command: [sleep, 604]}
          main: {command: [sh, -ec, 'cd $LD_LIBRARY_PATH; test -c ../gpu0 -a -c ../gpuctl; ls']}""");
    assertThat(
            done(
                """
                mycelium task submit --component trainer --operation hold --id holder
                await 'own ^sleep.604$'
                mycelium task submit --component trainer --operation main --id second
                await 'mycelium describe task second | grep "another attempt has the device"'
                mycelium task cancel holder
                mycelium run trainer main --requires writable-images --timeout 120
                """))
        .contains("version");
  }

  @Test
  void unpacking_thatIsKilled_isRepeated_andAResidentStartsOffline() throws Exception {
    publish(
        "edge",
        """
        image: oci:../layout:many
        operations:
          stay: {command: [sh, -c, 'test -e /many/20000 && exec sleep 603']}""");
    done(
        """
        mycelium resident add edge --component edge --operation stay --on node=worker-1 --offline 1h &
        await 'ls $WORK/home/worker/nodes/*/cache/bundles/*.trees/*.new/outputs/many'
        kill -9 $(own '^[^ ]*java .*image.Unpack')
        wait; await 'own ^sleep.603$'
        mycelium down; mycelium down --data $WORK/home/worker; await '! own ^sleep.603$'
        mycelium up --detach --data $WORK/home/worker; await 'own ^sleep.603$'
        mycelium up --detach; mycelium resident remove edge; await '! own ^sleep.603$'
        """);
  }

  private void publish(String name, String fields) throws Exception {
    Files.writeString(
        Files.createDirectory(shell.folder().resolve(name)).resolve("component.yaml"),
        "component: " + name + "\n" + fields);
    done("mycelium publish " + name);
  }

  private String done(String commands) throws Exception {
    return run(commands, true);
  }

  private String refused(String commands) throws Exception {
    return run(commands, false);
  }

  private String run(String commands, boolean succeeds) throws Exception {
    Shell.Ended ended = shell.run(commands);
    assertThat(ended.code() == 0).as("%s%n%s", commands, ended.output()).isEqualTo(succeeds);
    return ended.output();
  }
}
