package io.mycelium.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SecurityApi.SecurityPolicyFacts.Listed;
import io.mycelium.fleet.routes.SecurityApi.SecurityPolicyFacts.Written;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tests, sets, shows and clears the security policy. */
@Command(
    name = "policy",
    description = "Manages the security policy: rules for admitting tasks and loading components.",
    footer =
        "%nA policy has one rule a line, and the first that matches decides:%n"
            + "  deny task no-vms: principal.name == 'ci' && component.name == 'vm-manager'%n"
            + "  deny load dmz-isolated: node.zone == 'dmz' && tier == 'layer'")
public final class PolicyCommand extends CommandGroup {

  private static final String FILE = "The rules; - for standard input.";

  public PolicyCommand() {
    super("test, set, show, history or clear");
  }

  @Command(
      name = "test",
      description = "Shows which recent tasks the rules would have denied, and changes nothing.")
  int test(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "FILE", description = FILE) Path file,
      @Option(
              names = "--tasks",
              paramLabel = "N",
              description = "How many tasks to try (default: ${DEFAULT-VALUE}).",
              defaultValue = "1000")
          int tasks) {
    Map<String, Object> input = Map.of("rules", Documents.read(file), "tasks", tasks);
    JsonNode report = Documents.post(verb.fleet.client(), "/policy/test", input);
    return verb.report(
        report, List.of("task", "principal", "action", "component", "rule", "error"));
  }

  @Command(name = "set", description = "Replaces the policy. Needs the role admin.")
  int set(
      @Mixin FleetCommand verb, @Parameters(paramLabel = "FILE", description = FILE) Path file) {
    String rules = Documents.read(file);
    JsonNode answer = verb.ask(SecurityApi.SET_SECURITY_POLICY.at().body(rules));
    Written written = Answers.facts(answer, Written.class);
    String state = written.changed() ? " is in force" : " already has these rules";
    return verb.done(answer, "security policy " + written.version() + state);
  }

  @Command(
      name = "clear",
      description = "Removes the policy, even if security-services is down. Needs the role admin.")
  int clear(@Mixin FleetCommand verb) {
    JsonNode answer = verb.ask(SecurityApi.CLEAR_SECURITY_POLICY.at());
    boolean changed = Answers.facts(answer, Written.class).changed();
    return verb.done(answer, changed ? "cleared the security policy" : "no security policy is set");
  }

  @Command(
      name = "show",
      description = "Prints the rules in force, or those of an earlier version.")
  int show(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "VERSION", arity = "0..1") @Nullable Long version) {
    JsonNode shown =
        Answers.items(verb.ask(SecurityApi.LIST_SECURITY_POLICIES.at()))
            .valueStream()
            .filter(each -> version == null || listed(each).version() == version)
            .reduce((_, later) -> later)
            .filter(each -> !listed(each).rules().isEmpty())
            .orElseThrow(
                () ->
                    new RefusedException(
                        version == null
                            ? "no security policy is set"
                            : "there are no rules of version %d; see 'mycelium policy history'"
                                .formatted(version)));
    return verb.done(shown, listed(shown).rules().stripTrailing());
  }

  @Command(name = "history", description = "Lists who set or cleared the policy, and when.")
  int history(@Mixin FleetCommand verb) {
    return verb.list(
        SecurityApi.LIST_SECURITY_POLICIES.at(), List.of("version", "change", "principal", "at"));
  }

  private static Listed listed(JsonNode policy) {
    return Answers.facts(policy, Listed.class);
  }
}
