/**
 * The table of the API's routes, with the records that they take and return.
 *
 * <p>Each route is one {@link Operation}, a constant in the class of its group. The server binds a
 * handler to it, a client sends a {@link Call} of it, and {@code openapi.json} is derived from it.
 *
 * <p>The facts of a resource are a record whose name ends in {@code Facts}. Where they come from
 * several sources, they are a sealed interface with one record for each source, and the schema has
 * the fields of all of them.
 */
@NullMarked
package io.mycelium.fleet.routes;

import org.jspecify.annotations.NullMarked;
