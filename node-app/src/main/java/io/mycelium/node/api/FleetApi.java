package io.mycelium.node.api;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.audit.replay.FleetAudit;

/**
 * The ports through which the HTTP API uses a fleet.
 *
 * @param story the event feed
 * @param cache the disk cache of the node that is asked
 * @param memory the memory of its components
 * @param roles promotion and demotion
 * @param audit queries that replay the event log
 * @param proof verification and export of the event log
 */
public record FleetApi(
    FleetQueries queries,
    FleetCommands commands,
    EventFeed story,
    CacheControl cache,
    MemoryControl memory,
    FleetRoles roles,
    FleetAudit audit,
    FleetProof proof,
    SecretControl secrets) {}
