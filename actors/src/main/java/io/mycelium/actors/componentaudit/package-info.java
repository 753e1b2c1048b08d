/**
 * The audit events of components. One entity for each component and node appends them to its own
 * chain; the core stores the bytes and never interprets them.
 */
@NullMarked
package io.mycelium.actors.componentaudit;

import org.jspecify.annotations.NullMarked;
