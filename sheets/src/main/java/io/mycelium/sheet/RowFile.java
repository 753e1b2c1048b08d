package io.mycelium.sheet;

/**
 * A file that a row names.
 *
 * @param path normalized, with slashes, and relative to the sheet's folder; may begin with {@code
 *     ../}
 * @param name its name among the task's inputs: the base name, or {@code COLUMN/base name} if
 *     another file of the row has the same one
 */
public record RowFile(String column, String path, String name) {}
