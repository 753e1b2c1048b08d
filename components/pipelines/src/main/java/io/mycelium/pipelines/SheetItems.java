package io.mycelium.pipelines;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskFailedException;
import io.mycelium.sheet.Row;
import io.mycelium.sheet.RowFile;
import io.mycelium.sheet.Sheet;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The items of a sheet.
 *
 * @param used the files that the rows name, as the source's step names them
 */
record SheetItems(List<Steps.Item> items, Set<String> used) {
  /** Reads the sheet among the complete outputs of a step, or among the inputs. */
  static SheetItems read(ItemSource.Rows rows, List<Source.Batch> batches, Fleet fleet) {
    Source source = rows.source();
    List<Entry> sheets = Source.gather(List.of(source), _ -> batches);
    if (sheets.isEmpty()) {
      return new SheetItems(List.of(), Set.of());
    }
    if (sheets.size() != 1) {
      throw source
          .at()
          .refusal(
              "'%s' has %d files: %s; name one sheet"
                  .formatted(
                      source.text(),
                      sheets.size(),
                      Names.some(sheets.stream().map(Entry::name).toList(), 3)));
    }
    Entry sheet = sheets.getFirst();
    if (sheet.sizeBytes() > Sheet.MAX_BYTES) {
      throw refusal(
          source,
          sheet,
          "it has %d bytes, the limit is %d; remove columns, or split it"
              .formatted(sheet.sizeBytes(), Sheet.MAX_BYTES));
    }
    byte[] content = fleet.content(sheet);
    try {
      Sheet read = Sheet.read(content, rows.layout());
      // A step that finds nothing to do writes only the header.
      boolean needsRows = source.step().equals(Source.INPUT) && !source.optional();
      return of(needsRows ? read.requireRows() : read, source, sheet, batches);
    } catch (IllegalArgumentException e) {
      throw refusal(source, sheet, String.valueOf(e.getMessage()));
    }
  }

  private static SheetItems of(Sheet rows, Source source, Entry sheet, List<Source.Batch> batches) {
    Map<String, Entry> known = new HashMap<>();
    batches.forEach(batch -> batch.files().forEach(file -> known.put(batch.nameOf(file), file)));
    List<Steps.Item> items = new ArrayList<>();
    Set<String> used = new HashSet<>();
    for (Row row : rows.rows()) {
      List<Entry> files = new ArrayList<>();
      for (RowFile cell : row.files()) {
        String name = besides(sheet.name(), cell.path());
        Entry file = known.get(name);
        if (file == null) {
          throw new IllegalArgumentException(
              "line %d, column '%s': %s%s"
                  .formatted(
                      row.line(),
                      cell.column(),
                      missing(source, name, known.keySet()),
                      alsoMissing(rows, sheet, name, known.keySet())));
        }
        used.add(name);
        files.add(file.named(cell.name()));
      }
      items.add(
          new Steps.Item(
              row.name(), files.stream().distinct().toList(), argumentsOf(rows, items.size())));
    }
    return new SheetItems(items, used);
  }

  /** A view, since the sheet holds its rows in a tenth of the memory. */
  private static Map<String, String> argumentsOf(Sheet sheet, int row) {
    return new AbstractMap<>() {
      @Override
      public Set<Map.Entry<String, String>> entrySet() {
        return sheet.rows().get(row).arguments().entrySet();
      }
    };
  }

  /** Resolves a path against the folder of a file; it keeps each {@code ..} that leads outside. */
  private static String besides(String file, String path) {
    Deque<String> parts = new ArrayDeque<>(List.of(file.split("/", -1)));
    parts.removeLast();
    for (String part : path.split("/", -1)) {
      if (part.equals("..") && !parts.isEmpty() && !parts.getLast().equals("..")) {
        parts.removeLast();
      } else {
        parts.addLast(part);
      }
    }
    return String.join("/", parts);
  }

  private static String alsoMissing(Sheet rows, Entry sheet, String first, Set<String> known) {
    List<String> others =
        rows.rows().stream()
            .flatMap(row -> row.files().stream())
            .map(cell -> besides(sheet.name(), cell.path()))
            .filter(name -> !known.contains(name) && !name.equals(first))
            .distinct()
            .toList();
    return others.isEmpty() ? "" : " (also missing: %s)".formatted(Names.some(others, 3));
  }

  private static String missing(Source source, String name, Set<String> known) {
    if (!source.step().equals(Source.INPUT)) {
      return "step %s has written no file '%s'; correct the path, which is relative to the sheet"
          .formatted(source.step(), name);
    }
    if (name.startsWith("../")) {
      return "'%s' lies outside of the input files; give --file the sheet's folder instead of the sheet, and add that folder to 'rows'"
          .formatted(name);
    }
    String top = name.split("/", 2)[0];
    boolean hasFolder = known.stream().anyMatch(other -> other.startsWith(top + "/"));
    return "there is no input file '%s'; correct the path, which is relative to the sheet%s"
        .formatted(name, hasFolder ? "" : ", or give '%s' with --file".formatted(top));
  }

  private static TaskFailedException refusal(Source source, Entry sheet, String problem) {
    return source.at().refusal("in the sheet %s: %s".formatted(sheet.name(), problem));
  }
}
