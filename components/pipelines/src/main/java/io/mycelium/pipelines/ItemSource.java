package io.mycelium.pipelines;

import io.mycelium.sheet.Layout;

/** An entry of a step's field {@code each}. */
sealed interface ItemSource {
  Source source();

  /** One item for each file or folder that the source matches. */
  record Matches(Source source) implements ItemSource {}

  /** One item for all files whose names begin with the same {@code depth} folders. */
  record Gather(Source source, int depth) implements ItemSource {
    /** The item that a name belongs to; the name itself if it has no further parts. */
    String itemOf(String name) {
      int end = -1;
      for (int part = 0; part < depth; part++) {
        end = name.indexOf('/', end + 1);
        if (end < 0) {
          return name;
        }
      }
      return name.substring(0, end);
    }
  }

  /** One item for each row of the sheet that is the source's only file. */
  record Rows(Source source, Layout layout) implements ItemSource {}
}
