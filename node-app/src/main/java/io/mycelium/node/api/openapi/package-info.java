/**
 * Generates the OpenAPI document from the routes that a node serves.
 *
 * <p>Each route's {@code Operation} gives its path, role, parameters and errors, and the schemas
 * follow from its records by reflection. A route without an operation has no id, which the tests
 * refuse.
 */
@NullMarked
package io.mycelium.node.api.openapi;

import org.jspecify.annotations.NullMarked;
