package io.mycelium.cli.autostart;

import io.mycelium.runtime.confinement.ProcFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A systemd service that ends with a process.
 *
 * @param systemctl the command that addresses its manager
 */
public record RunningUnit(String systemctl, String name) {
  private static final Pattern SERVICE =
      Pattern.compile("(?m)^\\d+:(?:name=systemd)?:(.*)/([^/\\n]+\\.service)(/.*)?$");

  /** The service of which this is the main process, if its manager says so. */
  public static Optional<RunningUnit> withMainProcess(long pid) {
    return withMainProcess(
        pid,
        ProcFile.read(Path.of("/proc/%d/cgroup".formatted(pid))),
        SystemPrograms::onThisMachine);
  }

  static Optional<RunningUnit> withMainProcess(long pid, String groups, SystemPrograms programs) {
    return SERVICE
        .matcher(groups)
        .results()
        .findFirst()
        .map(
            path ->
                new RunningUnit(
                    path.group(1).contains("/user@") ? "systemctl --user" : "systemctl",
                    path.group(2)))
        .filter(unit -> unit.mainProcess(programs).equals(Long.toString(pid)));
  }

  private String mainProcess(SystemPrograms programs) {
    return programs
        .run(
            List.of(
                "%s show --property=MainPID --value -- %s".formatted(systemctl, name).split(" ")))
        .output();
  }
}
