/**
 * Fleet-wide membership: the known nodes, the sclerotia and their terms, and the lost nodes whose
 * loss is not yet acknowledged.
 *
 * <p>Sharding moves shards but starts no entity, so recovery from a node's death begins at {@link
 * io.mycelium.actors.fleet.FleetSupervisor}. It stores {@code NodeLost} and resends {@code Lost} to
 * the node's {@code NodeActor}, a few nodes at a time, until it is acknowledged. That entity
 * notifies its instances, which void their leases, and the holders' tasks are placed again.
 *
 * <p>The supervisor also keeps the configured number of sclerotia. Every node reports its vitals
 * each second. {@code RoleDecisions} and {@code RoleRequests} decide promotions and demotions from
 * those reports, {@code WitnessDecisions} updates the witnesses of the release log to match, and
 * {@code RoleKeeper} carries the decisions out.
 */
@NullMarked
package io.mycelium.actors.fleet;

import org.jspecify.annotations.NullMarked;
