package io.mycelium.cli;

import java.lang.reflect.Method;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Adds the subcommands that are methods to a verb with {@code addMethodSubcommands = false}.
 * Picocli would build all of them, which takes longer than most of them run.
 */
final class MethodCommands {
  private MethodCommands() {}

  /** Adds the subcommand of this name, or all of them if the verb has none of that name. */
  static void addTo(CommandLine verb, String called) {
    if (verb.getCommandSpec().isAddMethodSubcommands()
        || verb.getSubcommands().containsKey(called)) {
      return;
    }
    Class<?> type = verb.getCommandSpec().userObject().getClass();
    CommandLine.getCommandMethods(type, null).stream()
        .filter(method -> nameOf(method).equals(called))
        .findFirst()
        .ifPresentOrElse(verb::addSubcommand, () -> addAll(verb, type));
  }

  private static String nameOf(Method method) {
    String name = method.getAnnotation(Command.class).name();
    return name.equals(CommandSpec.DEFAULT_COMMAND_NAME) ? method.getName() : name;
  }

  /** In picocli's order: those of a superclass first, and in each class the methods last. */
  private static void addAll(CommandLine verb, Class<?> type) {
    if (!type.getSuperclass().equals(Object.class)) {
      addAll(verb, type.getSuperclass());
    }
    Command declared = type.getDeclaredAnnotation(Command.class);
    if (declared != null) {
      for (Class<?> subcommand : declared.subcommands()) {
        String name = subcommand.getAnnotation(Command.class).name();
        verb.addSubcommand(name, verb.getCommandSpec().removeSubcommand(name));
      }
    }
    CommandLine.getCommandMethods(type, null).stream()
        .filter(method -> method.getDeclaringClass().equals(type))
        .forEach(verb::addSubcommand);
  }
}
