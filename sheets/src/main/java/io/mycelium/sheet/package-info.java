/**
 * Reads sheets: CSV and TSV files with one row for each item of a job or a step.
 *
 * <p>{@code SheetText} finds the encoding, {@code Records} splits the text into cells, {@code
 * HeaderSearch} finds the delimiter, the section and the header, {@code Table} picks the lines that
 * are rows, {@code Header} makes a row of cells, and {@code RowNames} checks its name. A sheet
 * gives no warnings: what can be read in two ways is refused until its {@code Layout} says which.
 *
 * <p>A row's name, arguments and file names depend only on its cells and the names of the columns.
 * They enter the keys of stored results, so a change of these rules repeats users' work. The
 * component {@code pipelines} bundles this module, so a change here changes that component too.
 */
@NullMarked
package io.mycelium.sheet;

import org.jspecify.annotations.NullMarked;
