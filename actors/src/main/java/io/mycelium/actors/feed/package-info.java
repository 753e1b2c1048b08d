/**
 * The protocol by which one member reserves indexes of the feed for all, on a store whose writers
 * would otherwise compete for its end.
 *
 * <p>It is never needed for safety. The store's conditional write decides each page, whoever sends
 * it, and a reservation whose answer is lost stays unused.
 */
@NullMarked
package io.mycelium.actors.feed;

import org.jspecify.annotations.NullMarked;
