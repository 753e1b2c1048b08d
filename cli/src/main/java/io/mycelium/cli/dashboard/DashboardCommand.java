package io.mycelium.cli.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.PrintWriter;
import java.net.URI;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints a one-time link to the dashboard, and opens it. */
@Command(
    name = "dashboard",
    description = "Prints a one-time link to the dashboard, and opens it in a browser.",
    mixinStandardHelpOptions = true)
public final class DashboardCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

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

  @Override
  public Integer call() throws InterruptedException {
    if (port < 0 || port > 65_535) {
      throw new ParameterException(
          spec.commandLine(), "--port %d is not within 1 to 65535".formatted(port));
    }
    ApiClient client = fleet.client();
    if (!proxy && port == 0 && !client.isPinnedTls()) {
      JsonNode answer = client.post(Protocol.DASHBOARD_CODES, "application/json", new byte[0]);
      show(client.address(), answer.path("code").asText());
      return ExitCodes.DONE;
    }
    try (DashboardServer server =
        ServiceLoader.load(DashboardServer.Provider.class)
            .findFirst()
            .orElseThrow()
            .start(client, port)) {
      show(server.address(), server.newCode());
      PrintWriter err = spec.commandLine().getErr();
      err.println("The dashboard works while this command runs; end it with Ctrl-C.");
      err.flush();
      new CountDownLatch(1).await();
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
    PrintWriter out = spec.commandLine().getOut();
    out.println(output.each(shown, _ -> link));
    out.flush();
    PrintWriter err = spec.commandLine().getErr();
    err.println("The link works once, within 5 minutes.");
    if (!noOpen) {
      BrowserLauncher.open(link, Contexts.ofUser().folder(), System.getenv())
          .ifPresent(reason -> err.println("Open it yourself: " + reason));
    }
    err.flush();
  }
}
