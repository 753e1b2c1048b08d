/** The values that the HTTP API takes and returns, its error codes, and their JSON form. */
@NullMarked
package io.mycelium.fleet.api;

import org.jspecify.annotations.NullMarked;
