/**
 * The protocol by which one member reserves indexes of the feed for all, on a store whose writers
 * would otherwise compete for its end.
 *
 * <p>The store's conditional write decides each page, whoever sends it, and a reservation whose
 * answer is lost stays unused. But the asker trusts the answer: events stored under a wrong index
 * would be missing from the feed. A restarted member reuses its reply addresses, so each answer
 * repeats the random number of its request.
 */
@NullMarked
package io.mycelium.actors.feed;

import org.jspecify.annotations.NullMarked;
