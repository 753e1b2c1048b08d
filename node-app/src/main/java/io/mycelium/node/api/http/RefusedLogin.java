package io.mycelium.node.api.http;

/**
 * A request that was refused for its credentials. No part of it is text that the caller chose.
 *
 * @param address the caller's IP address
 * @param route the method and template of the route
 * @param principal the name of a valid token whose role was too low; otherwise empty
 */
public record RefusedLogin(String address, String route, String principal, String reason) {}
