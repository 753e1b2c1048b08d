package io.mycelium.cli.task;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that earlier fetches have put into a folder, and that are no part of this result.
 *
 * <p>INVARIANT: a file is deleted only after the whole result has arrived, if it has the digest
 * with which a fetch wrote it, and if no link leads to it.
 *
 * @param command fetches the result again, if it is given the folder
 */
record EarlierOutputs(OutputFolder folder, String command, FleetOptions fleet) {
  private static final int MAX_NAMED = 10;

  /** A fetch's handling of such files, and the flag that chooses it. */
  enum Rule {
    REFUSE(""),
    PRUNE(" --prune"),
    KEEP(" --keep-others");

    final String flag;

    Rule(String flag) {
      this.flag = flag;
    }
  }

  /** The first names, and the number of the others. */
  static String listed(List<String> names) {
    return TerminalText.some(names, MAX_NAMED);
  }

  /** Refuses a job before it starts, if the folder has outputs that belong to none of its items. */
  static void requireNone(OutputFolder folder, Supplier<Stream<String>> items) {
    Map<String, String> recorded = recorded(folder);
    if (folder.rule() != Rule.REFUSE || recorded.isEmpty()) {
      return;
    }
    Set<String> names = items.get().collect(Collectors.toSet());
    List<String> others = others(folder, recorded, path -> isInOneOf(names, path));
    if (!others.isEmpty()) {
      throw new RefusedException(
          sentence(folder, others)
              + "\nAdd --prune to delete them or --keep-others to leave them, or give another --output-dir.");
    }
  }

  private static boolean isInOneOf(Set<String> folders, String path) {
    for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
      if (folders.contains(path.substring(0, end))) {
        return true;
      }
    }
    return false;
  }

  /** Refuses a result before it is fetched; {@code hasClash} says if it needs --overwrite too. */
  void requireNone(Set<String> result, BooleanSupplier hasClash) {
    List<String> others = others(folder, recorded(folder), result::contains);
    if (folder.rule() == Rule.REFUSE && !others.isEmpty()) {
      throw refusal(hasClash.getAsBoolean() ? folder.overwriting() : folder, others);
    }
  }

  /**
   * Ends a fetch: records its files, and applies the rule to the others. After a fetch that is not
   * whole, which fails anyway, they are only named.
   */
  void settle(Set<String> result, boolean isWhole, PrintWriter err) {
    FetchRecord record = folder.record();
    if (record == null) {
      return;
    }
    SortedMap<String, String> recorded = record.read();
    result.forEach(path -> recorded.putIfAbsent(path, FetchRecord.FOUND));
    List<String> others = others(folder, recorded, result::contains);
    if (isWhole && folder.rule() == Rule.PRUNE) {
      others = prune(others, recorded, result, err);
    }
    Set<String> left = Set.copyOf(others);
    recorded.keySet().removeIf(path -> !result.contains(path) && !left.contains(path));
    record.write(recorded);
    if (others.isEmpty() || folder.rule() == Rule.KEEP) {
      return;
    }
    if (isWhole) {
      throw refusal(folder, others);
    }
    err.println(TerminalText.line(sentence(folder, others)));
  }

  /** The paths that an earlier fetch has written with these digests. */
  Set<String> fetchedAmong(Map<String, String> files) {
    return recorded(folder).entrySet().stream()
        .filter(
            each -> {
              String digest = files.get(each.getKey());
              return digest != null
                  && (digest.equals(each.getValue()) || isAsWritten(each.getKey(), digest));
            })
        .map(Map.Entry::getKey)
        .filter(path -> Files.exists(folder.root().resolve(path)))
        .collect(Collectors.toSet());
  }

  private static Map<String, String> recorded(OutputFolder folder) {
    FetchRecord record = folder.record();
    return record == null ? Map.of() : record.read();
  }

  private static List<String> others(
      OutputFolder folder, Map<String, String> recorded, Predicate<String> isInResult) {
    return recorded.keySet().stream()
        .filter(isInResult.negate())
        .filter(path -> Files.exists(folder.root().resolve(path), NOFOLLOW_LINKS))
        .filter(path -> !Files.isDirectory(folder.root().resolve(path), NOFOLLOW_LINKS))
        .toList();
  }

  /** Returns the files that must not be deleted. */
  private List<String> prune(
      List<String> others, Map<String, String> recorded, Set<String> result, PrintWriter err) {
    Map<String, List<String>> spellings =
        result.stream().collect(Collectors.groupingBy(EarlierOutputs::folded));
    List<String> left = new ArrayList<>();
    List<String> deleted = new ArrayList<>();
    for (String path : others) {
      try {
        if (isOneOf(spellings.getOrDefault(folded(path), List.of()), path)) {
          continue;
        }
        if (isAsWritten(path, recorded.getOrDefault(path, FetchRecord.FOUND))) {
          delete(path);
          deleted.add(path);
        } else {
          left.add(path);
        }
      } catch (IOException e) {
        throw Refusals.cannotBe("deleted", folder.root().resolve(path), e);
      }
    }
    if (!deleted.isEmpty()) {
      err.println(
          TerminalText.line(
              "Deleted %d of the earlier outputs: %s".formatted(deleted.size(), listed(deleted))));
    }
    return left;
  }

  /** Some file systems take names that differ only in case or in composition for one. */
  private static String folded(String path) {
    return Normalizer.normalize(path, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
  }

  private boolean isOneOf(List<String> paths, String path) throws IOException {
    for (String other : paths) {
      if (Files.isSameFile(folder.root().resolve(other), folder.root().resolve(path))) {
        return true;
      }
    }
    return false;
  }

  private boolean isAsWritten(String path, String digest) {
    Path file = folder.root();
    for (Path part : Path.of(path)) {
      file = file.resolve(part);
      if (Files.isSymbolicLink(file)) {
        return false;
      }
    }
    return !digest.equals(FetchRecord.FOUND)
        && Files.isRegularFile(file, NOFOLLOW_LINKS)
        && FileTransfers.identify(file, FileTransfers.Listener.NONE).digest().equals(digest);
  }

  /** Also deletes the folders that this leaves empty. */
  private void delete(String path) throws IOException {
    Files.delete(folder.root().resolve(path));
    Path above = Path.of(path).getParent();
    while (above != null && folder.root().resolve(above).toFile().delete()) {
      above = above.getParent();
    }
  }

  private static String sentence(OutputFolder folder, List<String> others) {
    return "%s has outputs of an earlier fetch that are no part of this result: %s"
        .formatted(folder.root(), listed(others));
  }

  private RefusedException refusal(OutputFolder into, List<String> others) {
    return new RefusedException(
        "%s\n%s\nTo fetch the result and leave them: %s"
            .formatted(
                sentence(into, others),
                into.rule() == Rule.PRUNE
                    ? "--prune deletes only what is as a fetch wrote it, and follows no link; move or delete these yourself."
                    : "To fetch the result and delete them: " + again(into.with(Rule.PRUNE)),
                again(into.with(Rule.KEEP))));
  }

  private String again(OutputFolder into) {
    return "mycelium " + command + into.asOptions() + fleet.asOptions();
  }
}
