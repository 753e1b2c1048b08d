package io.mycelium.cli.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.net.URI;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints a one-time link to the dashboard, and opens it. */
@Command(
    name = "dashboard",
    description = "Prints a one-time link to the dashboard, and opens it in a browser.")
public final class DashboardCommand extends FleetCommand {

  @Option(names = "--no-open", description = "Only prints the link.")
  private boolean noOpen;

  @Option(
      names = "--proxy",
      description =
          "Serves the pages from this command until it is ended, and changes to another node when"
              + " one dies. The default for a node's TLS port, whose certificate browsers refuse.")
  private boolean proxy;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The loopback port of --proxy, which it implies (default: a free one).")
  private int port;

  /** The answer of {@link Protocol#DASHBOARD_CODES}. */
  public record LoginCode(String code) {}

  @Override
  public Integer call() throws InterruptedException {
    if (port < 0 || port > 65_535) {
      throw usage("--port %d is not within 1 to 65535".formatted(port));
    }
    ApiClient client = fleet.client();
    if (!proxy && port == 0 && !client.isPinnedTls()) {
      JsonNode answer = client.post(Protocol.DASHBOARD_CODES, "application/json", new byte[0]);
      show(client.address(), Records.read(answer, LoginCode.class).code());
      return ExitCodes.DONE;
    }
    try (DashboardServer server =
        ServiceLoader.load(DashboardServer.Provider.class)
            .findFirst()
            .orElseThrow()
            .start(client, port)) {
      show(server.address(), server.newCode());
      note("The dashboard works while this command runs; end it with Ctrl-C.");
      // The server runs until a signal ends the process.
      Thread.currentThread().join();
    }
    return ExitCodes.DONE;
  }

  private void show(URI server, String code) {
    if (!code.matches("[A-Za-z0-9_-]{1,128}")) {
      throw new RefusedException("%s answered without a valid code".formatted(server));
    }
    // A browser sends no fragment to any server.
    String link = server.resolve("/dashboard/") + "#login=" + code;
    JsonNode shown = Json.MAPPER.valueToTree(new Resource("dashboard", Map.of("link", link)));
    print(output.each(shown, _ -> link));
    note("The link works once, within 5 minutes.");
    if (!noOpen) {
      BrowserLauncher.open(link, Contexts.ofUser().folder(), System.getenv())
          .ifPresent(reason -> note("Open it yourself: " + reason));
    }
  }
}
