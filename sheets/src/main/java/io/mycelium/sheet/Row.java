package io.mycelium.sheet;

import java.util.List;
import java.util.Map;

/**
 * A row of a sheet.
 *
 * @param line where the row begins in the file, from 1
 * @param name the cells of the name columns, joined by slashes; unique, and safe as a relative path
 * @param arguments every column, sorted by name; a file column has the file's name among the
 *     inputs, or is empty
 * @param files sorted by column; a file that several columns name is listed once
 */
public record Row(int line, String name, Map<String, String> arguments, List<RowFile> files) {}
