package io.mycelium.pipelines;

import io.mycelium.sheet.HashRows;
import io.mycelium.sheet.Layout;
import io.mycelium.sheet.Spelling;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the fields beside {@code rows}. Pure. */
final class SheetLayout {
  private SheetLayout() {}

  static Layout of(Field name, Map<String, Field> fields) {
    if (name.items().isEmpty()) {
      throw name.refusal("it is empty; name a column of the sheet");
    }
    Field section = fields.get("section");
    Field hashRows = fields.get("hash-rows");
    return new Layout(
        texts(name),
        texts(fields.get("files")),
        section == null ? null : section.text(),
        hashRows == null ? null : hashRows(hashRows),
        Spelling.PIPELINE);
  }

  private static List<String> texts(@Nullable Field list) {
    return list == null ? List.of() : list.items().stream().map(Field::text).toList();
  }

  private static HashRows hashRows(Field choice) {
    return switch (choice.text()) {
      case "skip" -> HashRows.SKIP;
      case "keep" -> HashRows.KEEP;
      default -> throw choice.refusal("expected skip or keep");
    };
  }
}
