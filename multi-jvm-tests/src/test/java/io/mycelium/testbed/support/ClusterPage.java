package io.mycelium.testbed.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs {@code docs/operating/cluster.md} on bare hosts. The word after {@code sh} names a block's
 * host. The test does the installation and {@code scp} in its own way.
 */
public final class ClusterPage {
  private static final Pattern SCP = Pattern.compile("(?m)^scp ([\\w-]+):(\\S+) \\.\n");
  private static final String INSTALLATION = "mycelium-" + ProgramVersion.CURRENT;

  private final HostFleet fleet;

  public ClusterPage(HostFleet fleet) {
    this.fleet = fleet;
  }

  public static List<Block> blocks() throws IOException {
    return Tutorial.read(Internals.home().resolve("docs/operating/cluster.md")).blocks();
  }

  public void run() throws IOException {
    String output = "";
    // WorkersEndToEnd runs the blocks before the installation.
    for (Block block :
        blocks().stream().dropWhile(each -> !each.argument().equals("install")).toList()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output))
            .as("line %d: %s", block.line(), output)
            .isEmpty();
      } else if (block.argument().equals("install")) {
        assertThat(block.text()).contains(INSTALLATION + "/bin");
        for (Host host : fleet.network().hosts()) {
          Files.createSymbolicLink(host.file(INSTALLATION), Internals.home());
        }
      } else if (isForThisStore(block)) {
        output = run(host(block.argument()), block.text());
        System.out.println(block.text() + output);
      }
    }
  }

  /** The page has one block for each store where they differ. */
  private boolean isForThisStore(Block block) {
    String scheme = HostInternals.journal(fleet).replaceFirst(":.*", "://");
    return !block.text().contains("--journal") || block.text().contains(scheme);
  }

  private String run(Host host, String commands) throws IOException {
    Matcher copy = SCP.matcher(commands);
    while (copy.find()) {
      Path file = host(copy.group(1)).file(copy.group(2));
      Files.copy(file, host.file(file.getFileName().toString()));
    }
    ProcessBuilder bash = host.command("bash", "-euo", "pipefail", "-c", copy.replaceAll(""));
    bash.environment().put("MYCELIUM_SKIP_BUILD", "1");
    // The trial server has no TLS.
    bash.environment().put("PGSSLMODE", "disable");
    bash.environment()
        .merge(
            "PATH",
            Internals.launcher(fleet.verbs()).getParent() + ":",
            (path, first) -> first + path);
    return TestPrograms.done(bash);
  }

  public Host host(String name) {
    return fleet.network().hosts().stream()
        .filter(host -> host.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new FleetException("the page names the unknown host " + name));
  }
}
