/**
 * The HTTP API of a node: JSON over loopback, server-sent events, metrics and health.
 *
 * <p>One route table holds each path with its method, required access and handler; the server, the
 * OpenAPI document and its tests read that table. A request is checked in this order: concurrency
 * limit (429), host allow-list (403), route (404, 405), token (401), role (403), body limit (413).
 * The handler then takes an {@code ApiRequest} and returns an {@code ApiResponse}; handlers do not
 * depend on the HTTP server.
 */
@NullMarked
package io.mycelium.node.api.http;

import org.jspecify.annotations.NullMarked;
