/**
 * What a fleet can be asked and told, in plain Java: the ports between the HTTP API ({@code http})
 * and the actors ({@code actors}).
 *
 * <p>Queries read a view, commands answer with an {@code Outcome}, and the {@code EventFeed} is
 * read page by page. The reader pulls each page, so a slow reader delays nobody and nothing is
 * buffered for it.
 */
@NullMarked
package io.mycelium.node.api;

import org.jspecify.annotations.NullMarked;
