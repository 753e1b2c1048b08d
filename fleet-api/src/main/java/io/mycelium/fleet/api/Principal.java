package io.mycelium.fleet.api;

/**
 * The caller of a request, under the name that the log records.
 *
 * @param name the name of the token
 * @param role what the token allows
 */
public record Principal(String name, Role role) {}
