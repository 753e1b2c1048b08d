package io.mycelium.cli.exec;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Writes a profile with which Snakemake submits its jobs to the fleet. */
@Command(
    name = "snakemake-profile",
    description = "Writes a folder for 'snakemake --profile'. It overwrites nothing.")
final class SnakemakeProfileCommand extends FleetCommand {
  private static final int FIRST_WITH_PLUGINS = 8;
  private static final String CONFIG = "config.yaml";

  @Option(
      names = "--for-version",
      paramLabel = "N",
      description =
          "The major version of Snakemake; 8 and later need the plug-in cluster-generic (default: ${DEFAULT-VALUE}).")
  private int version = 7;

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder; it is created if necessary.")
  private Path folder = Path.of("");

  @Parameters(
      index = "1..*",
      paramLabel = "OPTION",
      description =
          "After --: options of 'engine submit' for every job, such as --shared or --shell NAME.")
  private List<String> options = new ArrayList<>();

  @Override
  public Integer call() {
    Path top = folder.toAbsolutePath().normalize();
    check(top);
    String words =
        options.stream().map(word -> " " + Invocation.quoted(word)).collect(Collectors.joining());
    Map<String, String> files =
        Map.of(
            "submit",
            "exec %s%s --snakemake \"$1\"\n".formatted(verb("submit"), words),
            "status",
            statusScript(),
            "cancel",
            "# Snakemake gives this script only two seconds.\n%s \"$@\" &\n"
                .formatted(verb("cancel")),
            CONFIG,
            config(top));
    if (files.keySet().stream()
        .anyMatch(name -> Files.exists(top.resolve(name), LinkOption.NOFOLLOW_LINKS))) {
      throw new RefusedException(
          "%s has a profile, and nothing was written: edit it, or name another folder"
              .formatted(folder));
    }
    try {
      Files.createDirectories(top);
      for (Map.Entry<String, String> file : files.entrySet()) {
        boolean isScript = !file.getKey().equals(CONFIG);
        Path path =
            Files.writeString(
                top.resolve(file.getKey()), (isScript ? "#!/bin/sh\n" : "") + file.getValue());
        var _ = path.toFile().setExecutable(isScript);
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("written", folder, e);
    }
    return done(
        new Resource("profile", Map.of("folder", top.toString())),
        "Wrote the profile. Next:%n  snakemake --profile %s"
            .formatted(FleetOptions.word(folder.toString())));
  }

  private void check(Path top) {
    if (version < 7) {
      throw usage("--for-version is %d; give 7 or later".formatted(version));
    }
    if (top.toString().matches(".*[{}].*")) {
      throw usage(
          "Snakemake would read the braces in %s as wildcards; name another folder".formatted(top));
    }
    try {
      CommandLine submit =
          Objects.requireNonNull(line().getParent().getSubcommands().get("submit"));
      if (!submit.parseArgs(options.toArray(String[]::new)).matchedPositionals().isEmpty()) {
        throw usage("give only options of 'engine submit' after the folder, and no command");
      }
    } catch (ParameterException e) {
      throw usage(String.valueOf(e.getMessage()));
    }
  }

  /** A request costs a JVM, so one leaves a note for each other job that it has seen open. */
  private String statusScript() {
    return """
      note=%s/$1.running
      if [ -s "$note" ]; then : >"$note" && echo running && exit; fi
      { message=$(%s "$1" 2>&1 >&3); } 3>&1
      status=$?
      if [ -n "$message" ]; then
        for log in .snakemake/log/*.snakemake.log; do :; done
        [ -f "$log" ] || log=/dev/null
        printf '%%s\\n' "$message" | tee -a "$log" >&2
      fi
      exit $status
      """
        .formatted(JobRecords.FOLDER, verb("status"));
  }

  private String verb(String name) {
    String launcher =
        Stream.ofNullable(System.getenv("MYCELIUM_HOME"))
            .flatMap(home -> Stream.of(Path.of(home, "bin/mycelium"), Path.of(home, "mycelium")))
            .filter(Files::isRegularFile)
            .map(Path::toString)
            .findFirst()
            .orElse("mycelium");
    return Invocation.quoted(launcher) + " engine " + name + fleet.asOptions();
  }

  /** Snakemake runs the first two commands through a shell, and the third without one. */
  private String config(Path top) {
    String keys =
        version < FIRST_WITH_PLUGINS
            ? "cluster: %s\ncluster-status: %s\ncluster-cancel: %s\n"
            : "executor: cluster-generic\ncluster-generic-submit-cmd: %s\ncluster-generic-status-cmd: %s\ncluster-generic-cancel-cmd: %s\ncluster-generic-cancel-nargs: 1000\n";
    return keys.formatted(
            Json.write(Invocation.quoted(top + "/submit")),
            Json.write(Invocation.quoted(top + "/status")),
            Json.write(top + "/cancel"))
        + "jobs: 100\nmax-status-checks-per-second: 50\n";
  }
}
