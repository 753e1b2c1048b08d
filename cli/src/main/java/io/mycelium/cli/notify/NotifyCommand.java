package io.mycelium.cli.notify;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NotifyApi;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import io.mycelium.fleet.routes.NotifyApi.WebhookFacts;
import io.mycelium.fleet.routes.NotifyApi.WebhookKeyFacts;
import io.mycelium.fleet.routes.NotifyApi.WebhookResultFacts;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds, lists, tests and removes webhooks. */
@Command(
    name = "notify",
    description = "Manages the webhooks that are told of problems and of the ends of jobs.")
public final class NotifyCommand extends CommandGroup {

  public NotifyCommand() {
    super("add, list, test, key or remove");
  }

  @Command(
      name = "add",
      description = "Adds a webhook that is told when a problem begins and ends.")
  int add(
      @Mixin ApiUrlOptions target,
      @Mixin OutputCommand verb,
      @Parameters(paramLabel = "NAME", description = "Up to 63 small letters, digits and hyphens.")
          String name,
      @Mixin WebhookOptions options) {
    WebhookBody body = options.body(name);
    FleetOptions fleet = target.fleet();
    JsonNode answer = fleet.client().json(NotifyApi.ADD_WEBHOOK.at().body(body));
    String format = Answers.facts(answer, WebhookFacts.class).format();
    String rest = name + fleet.asOptions();
    String key =
        format.equals("json") ? "\nFor the key of its signatures: mycelium notify key " + rest : "";
    return verb.done(
        answer,
        "Webhook %s is set, in the %s form.\nTo try it: mycelium notify test %s%s"
            .formatted(name, format, rest, key));
  }

  @Command(
      name = "list",
      description = "Lists the webhooks and their latest deliveries, without their URLs.")
  int list(@Mixin FleetCommand verb) {
    return verb.list(
        NotifyApi.LIST_WEBHOOKS.at(),
        List.of("webhook", "format", "problems", "state", "delivered", "heartbeat", "reason"));
  }

  @Command(
      name = "test",
      description =
          "Posts a test message from the node that answers, and fails unless it is taken.")
  int test(@Mixin FleetCommand verb, @Parameters(paramLabel = "NAME") String name) {
    JsonNode answer = verb.ask(NotifyApi.TEST_WEBHOOK.at(name));
    WebhookResultFacts result = Answers.facts(answer, WebhookResultFacts.class);
    boolean delivered = result.state().equals("delivered");
    if (!delivered && !verb.output.isForPrograms()) {
      throw new RefusedException(
          "webhook %s did not take the message: %s".formatted(name, result.reason()));
    }
    verb.done(answer, "Webhook %s took the message.".formatted(name));
    return ExitCodes.of(delivered);
  }

  @Command(
      name = "key",
      description = "Prints the secret key with which a receiver checks the signatures.")
  int key(@Mixin FleetCommand verb, @Parameters(paramLabel = "NAME") String name) {
    JsonNode answer = verb.ask(NotifyApi.GET_KEY.at(name));
    return verb.done(answer, Answers.facts(answer, WebhookKeyFacts.class).key());
  }

  @Command(
      name = "remove",
      description = "Removes a webhook, and drops the messages that wait for it.")
  int remove(@Mixin FleetCommand verb, @Parameters(paramLabel = "NAME") String name) {
    return verb.done(NotifyApi.REMOVE_WEBHOOK.at(name), "Webhook %s is removed.".formatted(name));
  }
}
