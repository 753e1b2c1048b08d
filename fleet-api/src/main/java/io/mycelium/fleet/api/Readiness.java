package io.mycelium.fleet.api;

/**
 * Whether a node can take requests.
 *
 * @param reason the cause if it can't, or else a description of its state
 */
public record Readiness(boolean ready, String reason) {}
