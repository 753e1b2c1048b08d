/**
 * The queries and commands of a fleet as plain Java interfaces: the ports between the HTTP API
 * ({@code http}) and the actors ({@code actors}).
 *
 * <p>Queries read a view, commands answer with an {@code Outcome}, and the {@code EventFeed} is
 * read page by page. The reader pulls each page, so a slow reader delays no other caller and needs
 * no buffer.
 */
@NullMarked
package io.mycelium.node.api;

import org.jspecify.annotations.NullMarked;
