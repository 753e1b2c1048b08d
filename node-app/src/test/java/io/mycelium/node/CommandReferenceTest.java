package io.mycelium.node;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import io.mycelium.cli.task.TaskOptions;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Renders {@code docs/reference/commands.md} from the model of the command line. */
final class CommandReferenceTest {
  private static final String HEADER = "| Argument | Meaning |\n| --- | --- |\n";

  private final Locale locale = Locale.getDefault();

  /** The options of a mixin, or without a title those of a command, as rows of a table. */
  private record Group(String title, List<String> rows) {
    String link() {
      return "[%s](#%s)".formatted(title, title.toLowerCase(Locale.ROOT).replace(' ', '-'));
    }
  }

  // picocli sorts a synopsis by the default locale, which the program sets too.
  @BeforeEach
  void useEnglish() {
    Locale.setDefault(Locale.ENGLISH);
  }

  @AfterEach
  void restoreLocale() {
    Locale.setDefault(locale);
  }

  @Test
  void page_comparedWithTheCommands_isCurrent() throws IOException {
    CommandLine root =
        Mycelium.commandLine().setDefaultValueProvider(CommandReferenceTest::portableDefault);
    List<CommandSpec> commands = below(root).toList();
    Map<Group, Long> uses =
        commands.stream()
            .flatMap(CommandReferenceTest::groups)
            .collect(groupingBy(group -> group, counting()));
    List<Group> shared =
        commands.stream()
            .flatMap(CommandReferenceTest::groups)
            .filter(group -> !group.title().isEmpty() && uses.getOrDefault(group, 0L) > 1)
            .distinct()
            .toList();

    GeneratedPage.check(
        getClass(),
        "docs/reference/commands.md",
        Map.of(
            "commands",
            commands.stream().map(command -> section(command, shared)).collect(joining("\n\n")),
            "shared options",
            shared.stream()
                .map(group -> "### " + group.title() + "\n\n" + table(group.rows()))
                .collect(joining("\n\n"))));
  }

  /** Names the variable and the home directory in a default, instead of this machine's values. */
  private static @Nullable String portableDefault(ArgSpec argument) {
    Option option =
        argument.userObject() instanceof Field field ? field.getAnnotation(Option.class) : null;
    if (option == null || !option.defaultValue().contains("${")) {
      return null;
    }
    return option
        .defaultValue()
        .replace("${sys:user.home}", "~")
        .replace(":-", ", or ")
        .replaceAll("\\$\\{\\w+:|}", "");
  }

  private static Stream<CommandSpec> below(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .filter(child -> !child.getCommandSpec().usageMessage().hidden())
        .flatMap(child -> Stream.concat(Stream.of(child.getCommandSpec()), below(child)));
  }

  private static Stream<Group> groups(CommandSpec command) {
    Map<String, List<String>> rows = new TreeMap<>();
    command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .forEach(
            option -> rows.computeIfAbsent(title(option), _ -> new ArrayList<>()).add(row(option)));
    return rows.entrySet().stream().map(group -> new Group(group.getKey(), group.getValue()));
  }

  /** The words in the name of the option's mixin; empty for the command's own option. */
  private static String title(OptionSpec option) {
    Class<?> owner =
        option.userObject() instanceof Field field
            ? field.getDeclaringClass()
            : option.userObject() instanceof TaskOptions ? TaskOptions.class : Object.class;
    return owner.isInstance(option.command().userObject()) || owner == Object.class
        ? ""
        : owner.getSimpleName().replaceAll("\\B(?=[A-Z])", " ");
  }

  private static String section(CommandSpec command, List<Group> shared) {
    List<String> rows =
        Stream.concat(
                command.positionalParameters().stream()
                    .filter(parameter -> !parameter.hidden() && parameter.description().length > 0)
                    .map(CommandReferenceTest::row),
                groups(command)
                    .filter(group -> !shared.contains(group))
                    .flatMap(group -> group.rows().stream()))
            .toList();
    String links = groups(command).filter(shared::contains).map(Group::link).collect(joining(", "));
    Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    String name = command.qualifiedName().substring("mycelium ".length());
    return Stream.of(
            (name.contains(" ") ? "### `" : "## `") + name + "`",
            prose(command.usageMessage().description()),
            help.synopsis(0).lines().collect(joining("\n", "```text\n", "\n```")),
            rows.isEmpty() ? "" : table(rows),
            links.isEmpty() ? "" : "Shared options: " + links + ".",
            prose(command.usageMessage().footer()))
        .filter(part -> !part.isEmpty())
        .collect(joining("\n\n"));
  }

  private static String table(List<String> rows) {
    return HEADER + String.join("\n", rows);
  }

  private static String row(ArgSpec argument) {
    String name = argument.paramLabel();
    if (argument instanceof OptionSpec option) {
      name = String.join(", ", option.names()) + (option.arity().max() > 0 ? "=" + name : "");
    }
    return GeneratedPage.row("`" + name + "`", String.join(" ", argument.description()));
  }

  /** A paragraph for each line; an indented line is code. */
  private static String prose(String[] lines) {
    return String.join("%n", lines)
        .replace("%n", "\n")
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> line.startsWith(" ") ? "    " + line.strip() : GeneratedPage.text(line))
        .collect(joining("\n\n"));
  }
}
