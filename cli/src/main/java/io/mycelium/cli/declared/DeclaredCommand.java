package io.mycelium.cli.declared;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.EmptyFolders;
import io.mycelium.cli.task.InputFile;
import io.mycelium.cli.task.StepReport;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.extension.Command;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Scope;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** A declared command for picocli: its options, its help, and their values as a scope. */
final class DeclaredCommand extends FleetCommand {
  private static final String TIMEOUT = "--timeout";

  private final Extension extension;
  private final Command command;
  private final Optional<RefusedException> problem;
  private final Map<Command.Option, ArgSpec> arguments = new LinkedHashMap<>();

  DeclaredCommand(Extension extension, Command command, Optional<RefusedException> problem) {
    this.extension = extension;
    this.command = command;
    this.problem = problem;
  }

  CommandLine commandLine() {
    CommandLine line = new CommandLine(this);
    spec().name(command.name()).usageMessage().description(literal(command.description()));
    spec()
        .addOption(
            OptionSpec.builder(TIMEOUT)
                .type(Duration.class)
                .paramLabel("SECONDS")
                .converters(new SecondsConverter())
                .defaultValue(Long.toString(extension.timeoutSeconds()))
                .description("How long to wait (default: ${DEFAULT-VALUE}).")
                .build());
    for (Command.Option option : command.options()) {
      ArgSpec argument = argument(option, spec().positionalParameters().size());
      arguments.put(option, argument);
      spec().add(argument);
    }
    return line;
  }

  /** A default is not given to picocli, which would read variables of the environment into it. */
  private static ArgSpec argument(Command.Option option, int position) {
    Class<?> type =
        switch (option.type()) {
          case TEXT, NODE -> String.class;
          case TEXTS -> String[].class;
          case NUMBER -> Long.class;
          case FLAG -> boolean.class;
          case TEXT_FILE, FILE, NEW_FILE, OUTPUT_FOLDER -> Path.class;
          case INPUT_FILES, COMPONENT_FOLDERS -> Path[].class;
        };
    String help =
        literal(
            option.description()
                + (option.absent().isEmpty() ? "" : " Default: %s.".formatted(option.absent())));
    return option.isPositional()
        ? PositionalParamSpec.builder()
            .index(Integer.toString(position))
            .arity("1")
            .required(true)
            .type(type)
            .paramLabel(option.label())
            .description(help)
            .build()
        : OptionSpec.builder(option.name())
            .required(option.required())
            .type(type)
            .paramLabel(option.label())
            .description(help)
            .build();
  }

  /** A text in which picocli finds no variable, format or style. */
  static String literal(String text) {
    return TerminalText.line(text).replace("%", "%%").replace("${", "$ {").replace("@|", "@ |");
  }

  @Override
  public Integer call() throws InterruptedException {
    if (problem.isPresent()) {
      throw problem.get();
    }
    Duration limit = spec().findOption(TIMEOUT).getValue();
    Scope scope =
        new Scope()
            .with("timeout", Math.max(1, limit.toSeconds()))
            .with("random", UUID.randomUUID().toString().substring(0, 8));
    Map<String, Path> files = new HashMap<>();
    List<Path> inputs = new ArrayList<>();
    arguments.forEach(
        (option, argument) -> {
          Object given = argument.getValue();
          if (given instanceof Path file) {
            files.put(option.field(), file);
          } else if (given instanceof Path[] paths && option.type() == Command.Type.INPUT_FILES) {
            Collections.addAll(inputs, paths);
          }
          value(option, given).ifPresent(value -> scope.with(option.field(), value));
        });
    if (!inputs.isEmpty()) {
      scope.with("empty-folders", EmptyFolders.in(inputs));
    }
    ComponentTasks tasks =
        new ComponentTasks(extension, fleet, fleet.client(), spec(), limit, inputs);
    String text = new Interpreter(tasks, fleet, output, scope, files).run(command.steps());
    return text.isEmpty() ? ExitCodes.DONE : print(text);
  }

  private Optional<Object> value(Command.Option option, @Nullable Object given) {
    if (option.type() == Command.Type.FLAG) {
      return Optional.of(Objects.requireNonNullElse(given, false));
    }
    if (given == null) {
      return Optional.of(option.absent())
          .filter(text -> !text.isEmpty())
          .map(text -> option.type() == Command.Type.NUMBER ? Long.valueOf(text) : text);
    }
    return Optional.of(
        switch (option.type()) {
          case TEXT, NUMBER, FLAG -> given;
          case TEXTS -> List.of((String[]) given);
          case NODE -> fleet.nodeId(given.toString());
          case TEXT_FILE -> text((Path) given);
          case FILE -> given.toString();
          case OUTPUT_FOLDER -> StepReport.created((Path) given, line());
          case INPUT_FILES, COMPONENT_FOLDERS ->
              Stream.of((Path[]) given).map(Path::toString).toList();
          case NEW_FILE -> requireNew((Path) given);
        });
  }

  private static String text(Path file) {
    try {
      return TextFile.decode(InputFile.read(file, false), file);
    } catch (IOException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static String requireNew(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException("%s exists; name a new file".formatted(file));
    }
    return file.toString();
  }
}
