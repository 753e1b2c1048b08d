package io.mycelium.runtime.health;

/**
 * The result of an attempt's health checks.
 *
 * @param port on 127.0.0.1; 0 while the attempt waits for room on its node
 * @param problem why the attempt is not healthy; empty if it is
 */
public record Health(int port, boolean healthy, String problem) {}
