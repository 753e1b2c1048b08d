/**
 * Generates the OpenAPI document from the routes that a node serves.
 *
 * <p>A route contributes its method, path, role and body limit. Its {@code Operation} adds the id,
 * the query parameters and the schemas. A route without an operation has no id, which the tests
 * refuse. The facts of a resource are a map in the code, so their schemas are declared here, and
 * {@code OpenApiEndToEnd} compares them with real answers.
 */
@NullMarked
package io.mycelium.node.api.openapi;

import org.jspecify.annotations.NullMarked;
