package io.mycelium.node.boot;

import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.machine.identity.Expulsion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.worker.KnownMembers;
import io.mycelium.node.worker.LinkCalls;
import io.mycelium.node.worker.Uplink;

/**
 * What a worker is made of.
 *
 * @param ip the local address of its route to the fleet
 * @param transport that of the members' data planes
 * @param stop ends the process in order; its warden starts it again
 */
record WorkerSetup(
    FleetDirectory directory,
    String name,
    NodeIdentity identity,
    String ip,
    MutualTls tls,
    Transport transport,
    Expulsion expulsion,
    KnownMembers members,
    Uplink uplink,
    LinkCalls calls,
    Runnable stop) {}
