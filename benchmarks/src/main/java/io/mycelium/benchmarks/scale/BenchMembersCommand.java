package io.mycelium.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.api.Json;
import io.mycelium.machine.warden.NodeChannel;
import io.mycelium.node.boot.BootstrapAgent;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A process with any number of whole members. A line of its input is a warden's order to run a
 * node. It answers an empty line with its counts, once all are ready, and ends with its input.
 */
@Command(name = BenchMembersCommand.NAME, hidden = true)
public final class BenchMembersCommand implements Callable<Integer> {
  static final String NAME = "bench-members";

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  /** The messages between the members so far, and their statements to Cassandra, by kind. */
  record Sent(Map<String, Long> messages, Map<String, Long> cql) {}

  /** For the command line. */
  public BenchMembersCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    List<CompletableFuture<Boolean>> started = new ArrayList<>();
    for (String order = orders.readLine(); order != null; order = orders.readLine()) {
      if (order.isEmpty()) {
        started.forEach(CompletableFuture::join);
        out.println(Json.write(new Sent(MessageCounter.SENT, CqlCounter.SENT)));
        out.flush();
      } else {
        started.add(start(order, end));
      }
    }
    end.complete(true);
    return 0;
  }

  private static CompletableFuture<Boolean> start(String order, CompletableFuture<Boolean> end) {
    NodeChannel channel = new NodeChannel(new ByteArrayInputStream((order + "\n").getBytes(UTF_8)));
    CompletableFuture<Boolean> ready = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .uncaughtExceptionHandler((_, failure) -> ready.completeExceptionally(failure))
        .start(
            () ->
                BootstrapAgent.run(
                    channel,
                    (_, _) -> {
                      ready.complete(true);
                      end.join();
                    }));
    return ready;
  }
}
