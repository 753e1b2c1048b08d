package io.mycelium.node.api;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.audit.replay.FleetAudit;

/**
 * All that the HTTP API needs of a fleet.
 *
 * @param queries what is
 * @param commands what shall be
 * @param story what was
 * @param cache what lies on the disk of the node that is asked
 * @param memory what components hold in its memory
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
