/**
 * Peer reputation: ranks download sources by their observed behaviour.
 *
 * <p>Only digests decide whether bytes are accepted; reputation never does. {@link
 * io.mycelium.distribution.reputation.SourceStanding} decides which peers are asked, in which
 * order, and how much data may be in flight from a peer without a good record.
 *
 * <p>Each node keeps its own {@link io.mycelium.distribution.reputation.Reputation}: for each peer,
 * good and bad evidence for integrity and for service, which decays over time. Other nodes can send
 * only complaints, weighted by the trust in the reporter. A complaint with a {@link
 * io.mycelium.distribution.reputation.DeliveryNote} needs no trust, because the accused peer itself
 * has signed for the wrong bytes.
 *
 * <p>ADR 33 has the scores, {@code docs/reference/data-plane.md} the wire format, and {@code
 * benchmarks/models.md} a simulation of dishonest peers.
 */
@NullMarked
package io.mycelium.distribution.reputation;

import org.jspecify.annotations.NullMarked;
