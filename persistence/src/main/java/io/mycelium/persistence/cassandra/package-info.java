/**
 * The journal in a Cassandra keyspace. {@code schema.cql} has the tables.
 *
 * <p>An append takes two conditional writes. The first reserves indexes at the end of the feed, for
 * all appends that wait in this process; another process may make it for several. The second stores
 * the events with their indexes in the entity's partition, if their sequence numbers are free and
 * the reservation was not cancelled.
 *
 * <p>The feed holds reservations only. A reader looks their events up, and skips a reservation
 * whose sequence number went to another index. If the event is missing it waits briefly, then
 * cancels the reservation by a conditional write in the same partition. So each index is decided
 * once, for all readers, and no process is needed for that.
 *
 * <p>Every statement is safe to repeat. An outcome that is unknown is settled by repeating the
 * write and reading at {@code LOCAL_SERIAL} whose index was stored.
 *
 * <p>{@link io.mycelium.persistence.cassandra.CassandraSettings} and {@link
 * io.mycelium.persistence.cassandra.CassandraAddress} work without the driver.
 */
@NullMarked
package io.mycelium.persistence.cassandra;

import org.jspecify.annotations.NullMarked;
