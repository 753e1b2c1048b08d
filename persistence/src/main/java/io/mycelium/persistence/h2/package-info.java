/**
 * The embedded H2 journal, shared by all nodes of a machine.
 *
 * <p>The journal is a table in one H2 server that runs outside the nodes, so that it survives the
 * death of any node. A write is one call of the server's {@code APPEND}, which commits one
 * transaction and forces it to disk before answering. Acknowledged events therefore survive a crash
 * of the writer, the server or the machine. All waiting writers share the next force.
 *
 * <p>Transactions run one at a time, so the global order of events is their commit order, and a
 * reader that continues from a known event misses none. The pair of entity and sequence number is
 * unique, so a second writer of an entity fails instead of interleaving its events.
 *
 * <p>No call blocks an actor. Reads run on a few threads; one thread batches all waiting writes
 * into one transaction. Every operation has a time limit. An unreachable server causes a {@link
 * io.mycelium.persistence.JournalUnavailableException}, and a restarted server is found through the
 * connection file.
 */
@NullMarked
package io.mycelium.persistence.h2;

import org.jspecify.annotations.NullMarked;
