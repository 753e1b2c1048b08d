package io.mycelium.cli.task;

import io.mycelium.api.FileNames;
import io.mycelium.api.TaskContext;
import io.mycelium.cli.base.Warnings;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileStamp;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.sheet.Sheet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that turn a task into a job with one task for each file, line or row. */
final class EachOptions {
  private static final int MAX_ITEMS = JobsApi.MAX_PAGES * JobsApi.MAX_PAGE_ITEMS;
  private static final int MAX_LIST_BYTES = 32 << 20;
  static final int MAX_INPUTS_BYTES = 64 << 20;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--each",
      paramLabel = "GLOB",
      description =
          "Makes a job with one task for each matching file, its input file. Quote the glob.")
  private @Nullable String glob;

  @Option(
      names = "--each-line",
      paramLabel = "FILE",
      description =
          "Makes a job with one task for each line that is not blank, as line=TEXT; - reads standard input.")
  private @Nullable Path list;

  @Option(
      names = "--as",
      paramLabel = "KEY",
      description = "The field of the input that gets the line (default: line).")
  private @Nullable String key;

  @Option(
      names = "--line-type",
      paramLabel = "TYPE",
      description = "The type of every line: text, number or json (default: each as in KEY=VALUE).")
  private LineArgument.@Nullable Type lineType;

  @Option(
      names = "--each-row",
      paramLabel = "SHEET",
      description =
          "Makes a job with one task for each row of a CSV or TSV file; every column is an argument.")
  private @Nullable Path sheet;

  @Mixin private final SheetOptions sheetOptions = new SheetOptions();

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description =
          "The maximum number of the job's tasks that run at a time (default: two for each of the fleet's processors, and at least "
              + JobsApi.DEFAULT_PARALLEL
              + "; more while they are short).")
  private @Nullable Integer parallel;

  /**
   * Checked items.
   *
   * @param files the local files of all items
   * @param stream makes the items from the digests of those files, and shows its progress
   */
  record Items(
      byte[] commonInput,
      List<Path> files,
      BiFunction<List<FileTransfers.Stored>, Consumer<String>, Stream<JobItem>> stream) {
    List<FileTransfers.Stored> upload(ApiClient client, Consumer<String> status) {
      return new FileTransfers(client)
          .uploadAll(
              files,
              index ->
                  new TransferProgress(
                      status, files.get(index).getFileName().toString(), index, files.size()));
    }

    /** The names of the items, for which no file is read. */
    Stream<String> names() {
      FileTransfers.Stored unread = new FileTransfers.Stored("0".repeat(64), 0);
      return stream.apply(Collections.nCopies(files.size(), unread), _ -> {}).map(JobItem::name);
    }

    /** The items of a sheet or a list, which must stay as it is until their files are uploaded. */
    static Items of(Path source, Supplier<Items> read) {
      FileStamp stamp = FileStamp.of(source);
      Items items = read.get();
      stamp.requireUnchanged();
      return new Items(
          items.commonInput,
          items.files,
          (stored, status) -> {
            stamp.requireUnchanged();
            return items.stream.apply(stored, status);
          });
    }

    /** Stores the items, and returns the digests of their pages. */
    List<String> store(
        ApiClient client, List<FileTransfers.Stored> contents, Consumer<String> status) {
      return new JobClient(client).store(stream.apply(contents, status));
    }
  }

  /** Whether there are items; refuses options that do not go together. */
  boolean isJob() {
    long sources = Stream.<@Nullable Object>of(glob, list, sheet).filter(Objects::nonNull).count();
    boolean isJob = sources > 0;
    require(sources <= 1, "give only one of --each, --each-line and --each-row");
    for (String option : SheetOptions.NAMES) {
      require(
          sheet != null || !spec.commandLine().getParseResult().hasMatchedOption(option),
          option + " needs --each-row");
    }
    require(
        sheet == null || !spec.commandLine().getParseResult().hasMatchedOption("--input-file"),
        "--input-file is the whole input; leave it out, or --each-row");
    require(key == null || list != null, "--as needs --each-line");
    require(key == null || !key.contains("="), "--as takes only the name of a field, without '='");
    require(lineType == null || list != null, "--line-type needs --each-line");
    require(parallel == null || isJob, "--parallel needs --each, --each-line or --each-row");
    var _ = parallel();
    return isJob;
  }

  private void require(boolean holds, String message) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  int parallel() {
    Integer given = parallel;
    return given == null
        ? JobsApi.FOLLOW_FLEET
        : Refusals.ofIllegal(() -> JobsApi.checkedParallel(given));
  }

  /** Finds and checks all items, before anything is uploaded. */
  Items read(RunInput inputs, List<String> fields) {
    if (glob == null) {
      Path source = Objects.requireNonNull(sheet == null ? list : sheet);
      Supplier<Items> read =
          () ->
              sheet == null ? readLines(source, inputs, fields) : readRows(source, inputs, fields);
      return source.toString().equals("-") ? read.get() : Items.of(source, read);
    }
    require(
        fields.stream().allMatch(field -> field.contains("=") || !Files.exists(Path.of(field))),
        "the shell has expanded the glob; quote it, like --each 'books/*.txt'");
    return files(FileGlob.ofItems(glob), inputs.read(fields, spec.commandLine().getErr()));
  }

  private Items readRows(Path file, RunInput inputs, List<String> fields) {
    Sheet read = RowItems.read(file, sheetOptions.layout());
    RowItems rows = new RowItems(file, read, inputs, fields);
    List<Path> shared = spec.commandLine().getParseResult().matchedOptionValue("--file", List.of());
    Items items =
        ProgressLines.during(
            spec.commandLine().getErr(), "", status -> rows.checked(shared, status));
    Warnings.print(rows.warnings(), spec.commandLine().getErr());
    return items;
  }

  private Items readLines(Path file, RunInput inputs, List<String> fields) {
    LineArgument argument = new LineArgument(Objects.requireNonNullElse(key, "line"), lineType);
    Function<String, byte[]> input =
        line ->
            inputs
                .encoder()
                .apply(Stream.concat(fields.stream(), Stream.of(argument.of(line))).toList());
    return lines(
        file,
        input,
        text -> {
          Stream<String> common = inputs.warnings(fields).stream();
          Stream<String> own =
              inputs.guessesTypes()
                  ? text.lines().map(argument::warning).flatMap(Optional::stream).limit(1)
                  : Stream.empty();
          Warnings.print(
              Stream.concat(common, own).distinct().toList(), spec.commandLine().getErr());
        });
  }

  /** Uploads the items with progress, and returns the digests of their pages. */
  List<String> store(ApiClient client, Items items) {
    return ProgressLines.during(
        spec.commandLine().getErr(),
        "",
        status -> items.store(client, items.upload(client, status), status));
  }

  private static Items files(FileGlob found, byte[] input) {
    List<String> names = found.names();
    try {
      names.forEach(name -> FileNames.check(List.of(name)));
    } catch (IllegalArgumentException e) {
      throw new RefusedException("--each: " + e.getMessage(), e);
    }
    return new Items(
        input,
        names.stream().map(found.base()::resolve).toList(),
        (stored, _) ->
            IntStream.range(0, names.size())
                .mapToObj(
                    index -> {
                      String name = names.get(index);
                      return JobItem.of(
                          name, stored.get(index).named(name.substring(name.lastIndexOf('/') + 1)));
                    }));
  }

  /** The items of a file's lines; {@code review} gets its text once all are valid. */
  static Items lines(Path file, Function<String, byte[]> input, Consumer<String> review) {
    boolean isPiped = file.toString().equals("-");
    Path name = isPiped ? Path.of("standard input") : file;
    try (InputStream in = isPiped ? System.in : Files.newInputStream(file)) {
      String text = text(in, name);
      Items items = lines(text, name, input);
      review.accept(text);
      return items;
    } catch (IOException e) {
      throw LocalInputs.unreadable(name, e);
    }
  }

  private static Items lines(String text, Path file, Function<String, byte[]> input) {
    long count = text.lines().filter(line -> !line.isBlank()).limit(MAX_ITEMS + 1).count();
    if (count == 0 || count > MAX_ITEMS) {
      throw new RefusedException(
          "%s has %s lines that are not blank; give a file with 1 to %d"
              .formatted(file, count == 0 ? "0" : "more than " + MAX_ITEMS, MAX_ITEMS));
    }
    AtomicInteger bytes = new AtomicInteger();
    if (items(text, file, input, _ -> {})
        .anyMatch(
            item ->
                bytes.addAndGet(Objects.requireNonNull(item.input()).length) > MAX_INPUTS_BYTES)) {
      throw new RefusedException(
          "the inputs for %s have more than %d bytes in all, which is the limit; give what they share with --file, or split the job"
              .formatted(file, MAX_INPUTS_BYTES));
    }
    return new Items(new byte[0], List.of(), (_, status) -> items(text, file, input, status));
  }

  private static Stream<JobItem> items(
      String text, Path file, Function<String, byte[]> input, Consumer<String> status) {
    AtomicInteger read = new AtomicInteger();
    return text.lines()
        .mapMulti(
            (line, items) -> {
              int number = read.incrementAndGet();
              try {
                if (!line.isBlank()) {
                  status.accept("Uploading line " + number);
                  items.accept(JobItem.of("line-" + number, withinLimit(input.apply(line))));
                }
              } catch (RefusedException e) {
                String remedy =
                    e.getCause() instanceof OperationArguments.UnknownInputException unknown
                            && unknown.key.equals("line")
                        ? "; name one with --as KEY"
                        : "";
                throw new RefusedException(
                    "line %d of %s: %s%s".formatted(number, file, e.getMessage(), remedy), e);
              }
            });
  }

  private static byte[] withinLimit(byte[] input) {
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new RefusedException(
          "the input has %d bytes, the limit is %d; use files and --each"
              .formatted(input.length, TaskContext.MAX_INPUT_BYTES));
    }
    return input;
  }

  private static String text(InputStream in, Path file) throws IOException {
    byte[] bytes = in.readNBytes(MAX_LIST_BYTES + 1);
    if (bytes.length > MAX_LIST_BYTES) {
      throw new RefusedException(
          "%s has more than %d bytes, which is the limit; split it into several jobs"
              .formatted(file, MAX_LIST_BYTES));
    }
    return TextFile.decode(bytes, file);
  }
}
