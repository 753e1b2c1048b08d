/**
 * The journal in a schema of a PostgreSQL database. {@code schema.sql} has the tables and
 * functions; the statements that H2 has too are in {@code io.mycelium.persistence.sql}.
 *
 * <p>Every write first locks one row, with a time limit. Indexes therefore follow commits, which a
 * sequence would not ensure. And while a synchronous standby is away, only one connection waits for
 * it, so that retries can't use up the server's connections.
 *
 * <p>Every transaction is one statement, and no state is kept in a connection, so a pooler may
 * change the server's connection between any two. No statement is ever cancelled: PostgreSQL would
 * then report a commit as done that the standby lacks.
 *
 * <p>The address and the settings work without the driver.
 */
@NullMarked
package io.mycelium.persistence.postgres;

import org.jspecify.annotations.NullMarked;
