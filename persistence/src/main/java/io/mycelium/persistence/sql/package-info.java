/**
 * The part of a journal's client that H2 and PostgreSQL share: the statements, the pool of
 * connections, and the thread that groups writes. A {@link io.mycelium.persistence.sql.SqlDialect}
 * has the rest.
 *
 * <p>Statements call the schema {@code JOURNAL}. Each is a transaction of its own, so a client that
 * freezes holds no lock. Transactions that write events run one at a time, so the order of the
 * indexes is that of the commits, and a reader that continues from a known event misses none.
 */
@NullMarked
package io.mycelium.persistence.sql;

import org.jspecify.annotations.NullMarked;
