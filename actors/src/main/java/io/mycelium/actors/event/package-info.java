/**
 * The base of all entities: event envelopes, codecs, snapshots and message serialization.
 *
 * <p>An entity decides on events; {@link io.mycelium.actors.event.AuditedEntity} wraps each of them
 * in an {@link io.mycelium.actors.event.Envelope}, and only the envelope is stored. The payload is
 * encoded once and every digest covers stored bytes, so any later program can verify the log
 * without the classes of its events.
 *
 * <p>The envelopes of one entity form a chain: each holds the digest of the previous one. Recovery
 * checks the chain, the sequence numbers and the writers, and fails on a log that was changed. A
 * snapshot holds the head of the chain, so that the check continues after the snapshot.
 *
 * <p>Types are stored under the name and version of their {@link
 * io.mycelium.runtime.event.EventType}, never under a class name, so classes may move. An older
 * version needs an upcast; a newer one is refused.
 */
@NullMarked
package io.mycelium.actors.event;

import org.jspecify.annotations.NullMarked;
