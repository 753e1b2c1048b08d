package io.mycelium.cli.declared;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.distribution.extension.Command;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.ExtensionsApi;
import io.mycelium.fleet.routes.ExtensionsApi.ExtensionFacts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The extensions that give the command line further verbs.
 *
 * @param problem why the fleet's extensions are missing, if it was asked in vain
 */
public record DeclaredVerbs(List<Extension> extensions, Optional<RefusedException> problem) {
  /** Help and completion do not wait longer for a fleet. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** The extensions of the installation. */
  public static DeclaredVerbs bundled() {
    return new DeclaredVerbs(BundledExtensions.all(), Optional.empty());
  }

  /**
   * The extensions of a fleet, and the installation's for components that it has not published.
   *
   * @param wanted the only component whose extension is parsed; null for all
   */
  public static DeclaredVerbs of(FleetOptions fleet, @Nullable ComponentId wanted) {
    try {
      Map<String, Extension> all = new TreeMap<>();
      (wanted == null ? BundledExtensions.all().stream() : BundledExtensions.of(wanted).stream())
          .forEach(each -> all.put(each.component().value(), each));
      for (JsonNode item : Answers.items(fleet.client().json(ExtensionsApi.LIST_EXTENSIONS.at()))) {
        if (wanted == null || wanted.value().equals(Answers.name(item))) {
          read(item).ifPresent(each -> all.put(each.component().value(), each));
        }
      }
      return new DeclaredVerbs(List.copyOf(all.values()), Optional.empty());
    } catch (WardenException e) {
      return failed(new RefusedException(OperatorWords.of(e), e));
    } catch (RefusedException e) {
      return failed(e);
    }
  }

  /** The same for help, which a silent fleet must not hold up. */
  public static DeclaredVerbs ofPrompt(FleetOptions fleet) {
    return CompletableFuture.supplyAsync(
            () -> of(fleet, null), work -> Thread.ofPlatform().daemon().start(work))
        .completeOnTimeout(
            failed(new RefusedException("the fleet does not answer")),
            PATIENCE.toMillis(),
            TimeUnit.MILLISECONDS)
        .join();
  }

  private static DeclaredVerbs failed(RefusedException problem) {
    return new DeclaredVerbs(BundledExtensions.all(), Optional.of(problem));
  }

  /** The declarations that have this verb. */
  public DeclaredVerbs only(String verb) {
    return new DeclaredVerbs(
        extensions.stream().filter(each -> each.verb().equals(verb)).toList(), problem);
  }

  /** Empty for an extension that only a later version reads. */
  private static Optional<Extension> read(JsonNode item) {
    try {
      return Optional.of(
          Extension.parse(
              new ComponentId(Answers.name(item)),
              Json.write(Answers.facts(item, ExtensionFacts.class).extension())));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /**
   * The commands, by verb. A verb that the installation has given to one component is no other's.
   */
  public Map<String, CommandLine> commands() {
    Map<String, CommandLine> commands = new TreeMap<>();
    for (Extension each : extensions) {
      if (!each.commands().isEmpty()
          && BundledExtensions.ownerOf(each.verb()).stream().allMatch(each.component()::equals)) {
        commands.put(each.verb(), group(each));
      }
    }
    return commands;
  }

  private CommandLine group(Extension extension) {
    CommandLine group = new CommandLine(new Group());
    group
        .getCommandSpec()
        .name(extension.verb())
        .usageMessage()
        .description(DeclaredCommand.literal(extension.description()));
    for (Command command : extension.commands()) {
      group.addSubcommand(
          command.name(), new DeclaredCommand(extension, command, problem).commandLine());
    }
    return group;
  }

  /** A verb without one of its commands. */
  private static final class Group extends CommandGroup {}
}
