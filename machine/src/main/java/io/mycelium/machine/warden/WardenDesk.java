package io.mycelium.machine.warden;

import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import java.util.function.Consumer;

/** Brings calls from their threads to the thread of the warden. */
final class WardenDesk implements ControlServer.Desk {
  private final Warden warden;
  private final WardenLoop loop;
  private final WardenPlan plan;
  private final WardenRestart restart;

  WardenDesk(Warden warden, WardenLoop loop, WardenPlan plan, WardenRestart restart) {
    this.restart = restart;
    this.plan = plan;
    this.warden = warden;
    this.loop = loop;
  }

  @Override
  public String order(WardenCall.Order order, Consumer<String> progress) {
    String argument = order.argument();
    return switch (order.verb()) {
      case "state" -> {
        StringBuilder json = new StringBuilder();
        loop.now(() -> json.append(Json.write(warden.state())));
        yield json.toString();
      }
      case "restart-plan" -> Json.write(restart.describe());
      case "restart-check" -> {
        plan.successor().check(WardenClient.parse(argument, RestartOrder.class));
        yield "checked";
      }
      case "restart" -> Json.write(restart.begin(WardenClient.parse(argument, RestartOrder.class)));
      case "stop" -> {
        restart.requireNotBegun();
        Thread.ofPlatform().start(warden::close);
        yield "stopping";
      }
      case "hold" -> {
        loop.now(() -> warden.hold(argument));
        yield argument + " will stay down";
      }
      case "release" -> {
        loop.now(() -> warden.release(argument));
        yield argument + " will be started";
      }
      case "kill" -> {
        loop.now(() -> warden.kill(argument));
        yield argument + " was killed";
      }
      case "end" -> {
        loop.now(() -> warden.end(argument));
        yield argument + " is stopping and will stay down";
      }
      case "replace" -> {
        loop.now(() -> warden.replaceAfterEnd(argument));
        yield argument + " is stopping and will be replaced by a new node";
      }
      case "passwords" -> {
        plan.passwords().accept(progress);
        yield "the journal has new passwords";
      }
      case "backup" -> warden.backup(argument, progress);
      case "copy-journal" -> warden.copyJournal(progress);
      default -> throw new WardenException("unknown command '%s'".formatted(order.verb()));
    };
  }

  @Override
  public void report(WardenCall.Report report) {
    loop.now(() -> warden.refused(report.name(), report.why()));
  }

  @Override
  public void open(WardenCall.Hello hello, NodeLine line) {
    loop.now(() -> warden.opened(hello, line));
  }

  @Override
  public void said(WardenCall.Hello hello, ControlLine report) {
    loop.later(() -> warden.said(hello, report));
  }

  @Override
  public void closed(WardenCall.Hello hello, NodeLine line) {
    loop.later(() -> warden.closed(hello.name(), line));
  }
}
