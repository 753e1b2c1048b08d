package io.mycelium.cli.task;

import io.mycelium.api.TaskContext;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.sheet.Layout;
import io.mycelium.sheet.Row;
import io.mycelium.sheet.RowFile;
import io.mycelium.sheet.Sheet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes an item of each row of the sheet of {@code --each-row}. */
final class RowItems {
  private final Path file;
  private final Sheet sheet;
  private final RunInput inputs;
  private final List<String> fields;

  /** The position of each file in the upload; rows may share a file. */
  private final Map<Path, Integer> uploads = new LinkedHashMap<>();

  RowItems(Path file, Sheet sheet, RunInput inputs, List<String> fields) {
    this.file = file;
    this.sheet = sheet;
    this.inputs = inputs;
    this.fields = fields;
  }

  static Sheet read(Path file, Layout layout) {
    try (InputStream in = Files.newInputStream(file)) {
      return Sheet.read(in.readNBytes(Sheet.MAX_BYTES + 1), layout).requireRows();
    } catch (IOException e) {
      throw LocalInputs.unreadable(file, e);
    } catch (IllegalArgumentException e) {
      throw new RefusedException("%s: %s".formatted(file, e.getMessage()), e);
    }
  }

  /**
   * Checks every row and its files, and uploads nothing.
   *
   * @param shared the files and folders that every task gets
   */
  EachOptions.Items checked(List<Path> shared, Consumer<String> status) {
    requireOwnColumns();
    Set<String> sharedNames =
        shared.stream().map(path -> LocalInputs.top(path).toString()).collect(Collectors.toSet());
    long inputBytes = 0;
    int files = 0;
    for (Row row : sheet.rows()) {
      status.accept("Checking line " + row.line());
      try {
        inputBytes += input(row).length;
        files += row.files().size();
        requireWithinLimits(inputBytes, files);
        row.files().forEach(each -> add(each, sharedNames));
      } catch (RefusedException | InvalidPathException e) {
        String remedy =
            e.getCause() instanceof OperationArguments.UnknownInputException unknown
                    && sheet.columns().contains(unknown.key)
                ? "; rename or remove the column"
                : "";
        throw new RefusedException(
            "%s: line %d: %s%s".formatted(file, row.line(), e.getMessage(), remedy), e);
      }
    }
    return new EachOptions.Items(new byte[0], List.copyOf(uploads.keySet()), this::items);
  }

  /** The warnings about the arguments that all rows share. */
  List<String> warnings() {
    return inputs.warnings(fields);
  }

  private void requireOwnColumns() {
    for (String field : fields) {
      String key = field.split("[:=]", 2)[0];
      for (String column : sheet.columns()) {
        if (Sheet.variable(column).equals(Sheet.variable(key))) {
          throw new RefusedException(
              "the argument '%s' and the column '%s' of %s would both be $%s; remove one"
                  .formatted(key, column, file, Sheet.variable(key)));
        }
      }
    }
  }

  private static void requireWithinLimits(long inputBytes, int files) {
    if (inputBytes > EachOptions.MAX_INPUTS_BYTES) {
      throw new RefusedException(
          "the arguments up to this row have more than %d bytes, which is the limit; split the sheet"
              .formatted(EachOptions.MAX_INPUTS_BYTES));
    }
    if (files > JobsApi.MAX_FILES) {
      throw new RefusedException(
          "the rows up to this one name more than %d files, which is the limit; give what they share with --file, or split the sheet"
              .formatted(JobsApi.MAX_FILES));
    }
  }

  private void add(RowFile named, Set<String> sharedNames) {
    Path path = path(named);
    if (sharedNames.contains(named.name())) {
      throw new RefusedException(
          "%s and a --file would both be the input '%s'; rename one, or leave out that --file"
              .formatted(path, named.name()));
    }
    if (uploads.putIfAbsent(path, uploads.size()) == null) {
      if (Files.notExists(path)) {
        throw new RefusedException(
            "the file %s of the column '%s' does not exist; write its path from the sheet's folder"
                .formatted(path, named.column()));
      }
      FileTransfers.check(path);
    }
  }

  private Path path(RowFile named) {
    return file.resolveSibling(named.path());
  }

  private byte[] input(Row row) {
    Stream<String> cells = OperationArguments.ofTexts(inputs.declared(), row.arguments()).stream();
    byte[] input = inputs.encoder().apply(Stream.concat(fields.stream(), cells).toList());
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new RefusedException(
          "the row's arguments have %d bytes, the limit is %d; move long cells into files"
              .formatted(input.length, TaskContext.MAX_INPUT_BYTES));
    }
    return input;
  }

  private Stream<JobItem> items(List<FileTransfers.Stored> stored, Consumer<String> status) {
    return sheet.rows().stream()
        .map(
            row -> {
              status.accept("Uploading line " + row.line());
              List<NamedFile> files =
                  row.files().stream().map(named -> uploaded(named, stored)).toList();
              return new JobItem(row.name(), input(row), null, files);
            });
  }

  private NamedFile uploaded(RowFile named, List<FileTransfers.Stored> stored) {
    return stored.get(Objects.requireNonNull(uploads.get(path(named)))).named(named.name());
  }
}
