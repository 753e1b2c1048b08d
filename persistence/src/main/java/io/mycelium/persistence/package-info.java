/**
 * The types that do not depend on the database of the journal: its rows, settings and failures. The
 * H2 journal is in the package {@code h2}.
 */
@NullMarked
package io.mycelium.persistence;

import org.jspecify.annotations.NullMarked;
