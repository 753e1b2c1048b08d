package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Pack;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.fleet.operator.Spelling;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads the sources, memory, scratch folder and outputs of an operation.
 *
 * @param tree the files of the release
 */
record OperationFields(YamlField operation, ProgramTree tree) {
  /** The value of {@code workdir} that needs no image. */
  static final String SCRATCH = "scratch";

  static boolean isScratch(YamlField operation) {
    YamlField workdir = operation.fields().get("workdir");
    return workdir != null && workdir.text().equals(SCRATCH);
  }

  /** Reads all files of its sources. */
  OperationSpec spec() throws IOException {
    Map<String, YamlField> fields = operation.fields();
    if (isScratch(operation) && !fields.containsKey("outputs")) {
      throw operation
          .required("workdir")
          .refusal(
              "the files in a scratch folder are deleted with the attempt: name those to keep, like \"outputs: ['*.bam']\", or write 'outputs: []' to keep none of them");
    }
    OperationSpec.Sources sources =
        fields.containsKey("sources") ? sources(operation.required("sources")) : null;
    long memoryBytes =
        fields.containsKey("memory") ? operation.required("memory").as(MemorySize::parse) : 0;
    List<String> outputs =
        fields.containsKey("outputs")
            ? paths(operation.required("outputs"), "['*.bam']", OperationSpec::checkOutput)
            : List.of();
    return operation.checked(
        () -> new OperationSpec(sources, memoryBytes, isScratch(operation), outputs));
  }

  /** Sorted, so that their order in the file changes no key. */
  private static List<String> paths(YamlField list, String example, UnaryOperator<String> check) {
    return list.items(example).stream()
        .map(item -> item.as(text -> check.apply(plain(text))))
        .distinct()
        .sorted()
        .toList();
  }

  private static String plain(String text) {
    String path = text.replaceAll("^\\./|/$", "");
    if (path.isEmpty() || Stream.of(path.split("/", -1)).anyMatch(is -> is.matches("\\.{0,2}"))) {
      throw new IllegalArgumentException(
          "'%.80s' is no path inside the folder: write it like lib/a.sh, without '.' and '..'"
              .formatted(text));
    }
    return Pack.checkPath(path);
  }

  private OperationSpec.Sources sources(YamlField field) throws IOException {
    List<String> paths = paths(field, "[align.sh, lib/]", this::requirePublished);
    ProgramTree seen = tree.only(paths);
    seen.links()
        .forEach(
            (link, target) -> {
              if (!ProgramTree.isAmong(target, paths)) {
                throw field.refusal(
                    "the link '%s' leads to '%s', which is no source: add that, or replace the link with a copy"
                        .formatted(link, target));
              }
            });
    var digest = seen.digest();
    return field.checked(() -> new OperationSpec.Sources(paths, digest));
  }

  private String requirePublished(String path) {
    List<String> one = List.of(path);
    if (published().anyMatch(each -> ProgramTree.isAmong(each, one))) {
      return path;
    }
    throw new IllegalArgumentException(
        "'%s' names no file of the release: list files and folders, without wildcards, that are not in %s%s"
            .formatted(
                path,
                IgnoreRules.FILE,
                Spelling.nearest(path, published().toList())
                    .map(". Did you mean '%s'?"::formatted)
                    .orElse("")));
  }

  private Stream<String> published() {
    return Stream.concat(tree.files().keySet().stream(), tree.links().keySet().stream());
  }

  /** Refuses a command that names a file which its sources lack, since a tool may do without it. */
  void checkCommand(List<String> command, OperationSpec.Sources sources) {
    Optional<String> file =
        command.stream().flatMap(word -> hidden(word, sources).stream()).findFirst();
    if (file.isPresent()) {
      throw operation
          .required("sources")
          .refusal(
              "the command names '%s', which it can't see: add it here, or list it in %s if the command means another file"
                  .formatted(file.get(), IgnoreRules.FILE));
    }
  }

  private Optional<String> hidden(String word, OperationSpec.Sources sources) {
    return Optional.of(word.replaceFirst("^\\./", ""))
        .filter(path -> tree.files().containsKey(path) || tree.links().containsKey(path))
        .filter(path -> !ProgramTree.isAmong(path, sources.paths()));
  }
}
