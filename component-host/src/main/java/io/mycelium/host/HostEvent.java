package io.mycelium.host;

import java.time.Instant;

/**
 * A step in the life of a component.
 *
 * @param name as in a fleet's event log, such as {@code component.slot-unloaded}
 * @param component the component's name
 * @param version its version
 * @param detail the reason or evidence, for people; may be empty
 * @param at when it happened
 */
public record HostEvent(String name, String component, String version, String detail, Instant at) {}
