package io.mycelium.testbed.deploy;

import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.DeployFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Podman with a store of its own, which holds only the image that it builds. */
final class Podman implements AutoCloseable {
  static final String IMAGE = "localhost/mycelium";

  private static final String BASE = "localhost/base";

  /** Podman's defaults are above the limits of some machines, and raising those is a privilege. */
  private static final List<String> LIMITS =
      List.of("--ulimit=nofile=4096:4096", "--ulimit=nproc=4096:4096");

  private final Path folder;
  private final Thread ending = Thread.ofPlatform().unstarted(this::removeContainers);

  Podman(Path folder) {
    TestPrograms.require("podman", "podman");
    TestPrograms.require("runc", "runc");
    this.folder = folder;
    // Containers are no children of the JVM, and would outlive an interrupted test.
    Runtime.getRuntime().addShutdownHook(ending);
  }

  /**
   * Builds the Dockerfile on this machine's files, also those of further packages. Archives are
   * made if stale.
   */
  void buildImage(String... packages) {
    TestPrograms.done(
        TestPrograms.builder(
            TestPrograms.script(
                """
                cd "$1"
                for archive in build/mycelium-*.tar.gz; do
                  [ -e "$archive" ] && [ -z "$(find launcher node-app/target/mycelium/lib -cnewer "$archive")" ] ||
                    MYCELIUM_SKIP_BUILD=1 ./mycelium package
                done
                scripts/base-image "$2/base" $3
                tar -C "$2/base" -cf "$2/base.tar" .
                """,
                DeployFiles.HOME,
                folder,
                String.join(" ", packages))));
    done("import", "--quiet", folder.resolve("base.tar").toString(), BASE);
    List<String> build = new ArrayList<>(List.of("build", "--pull=never", "--isolation=chroot"));
    build.addAll(LIMITS);
    build.add("--build-arg=BASE=" + BASE);
    build.add("--file=" + DeployFiles.DOCKER.resolve("Dockerfile"));
    build.addAll(List.of("--tag=" + IMAGE, DeployFiles.HOME.toString()));
    TestPrograms.done(builder(build.stream()));
  }

  /** Starts a container of the image, or replaces the one with this name. */
  void start(String name, List<String> options) {
    TestPrograms.done(
        builder(
            Stream.of(
                    List.of("run", "--detach", "--replace", "--pull=never", "--name=" + name),
                    // As in Docker, a read-only container has no writable folder but its mounts.
                    List.of(
                        "--read-only-tmpfs=false", "--http-proxy=false", "--log-driver=k8s-file"),
                    LIMITS,
                    options,
                    List.of(IMAGE))
                .flatMap(List::stream)));
  }

  Verbs.Ended run(String... arguments) {
    return TestPrograms.run(builder(Stream.of(arguments)));
  }

  String done(String... arguments) {
    return TestPrograms.done(builder(Stream.of(arguments)));
  }

  private ProcessBuilder builder(Stream<String> arguments) {
    Stream<String> podman =
        Stream.of(
            "podman",
            "--root=" + folder.resolve("store"),
            "--runroot=" + folder.resolve("run"),
            "--tmpdir=" + folder.resolve("tmp"),
            // crun refuses machines that have both versions of control groups.
            "--runtime=runc",
            "--cgroup-manager=cgroupfs",
            "--events-backend=none");
    return TestPrograms.builder(Stream.concat(podman, arguments).toList());
  }

  private void removeContainers() {
    done("rm", "--all", "--force", "--time=0");
  }

  /** Kills and removes the containers of this store. */
  @Override
  public void close() {
    removeContainers();
    Runtime.getRuntime().removeShutdownHook(ending);
  }
}
