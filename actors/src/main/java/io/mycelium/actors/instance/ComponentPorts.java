package io.mycelium.actors.instance;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.node.Drains;
import io.mycelium.runtime.lifecycle.Releases;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The collaborators of an instance, from the node that hosts its entity.
 *
 * @param hands the node agent of this JVM, which may belong to another node than the instance
 * @param releases the release log as this node has verified it
 * @param entities reaches the instance's {@code NodeActor}
 * @param holders reaches the tasks that hold leases
 * @param drains which nodes take no new tasks
 * @param clock stamps events and retries
 * @param nanos a monotonic clock for lease expiry and idleness; it pauses while the journal is
 *     unreachable, because a holder that has to recover can't renew then
 */
public record ComponentPorts(
    AgentPort hands,
    Releases releases,
    Entities entities,
    Holders holders,
    Drains drains,
    InstantSource clock,
    LongSupplier nanos) {}
