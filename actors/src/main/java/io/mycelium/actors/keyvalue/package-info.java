/**
 * The durable, versioned store that all instances of one component share.
 *
 * <p>Every change increments the version of its key and the revision of the store. A watcher
 * subscribes with a revision and receives the changes since then, followed by each new change. It
 * repeats its subscription within {@link io.mycelium.actors.keyvalue.KeyValueActor#WATCH_TTL}, with
 * the revision up to which it has all changes, and so recovers any lost messages.
 *
 * <p>A full store forgets its oldest deleted key for each new one. A watcher from before that
 * deletion gets {@link io.mycelium.actors.keyvalue.KeptKeys}, and concludes which keys are gone.
 */
@NullMarked
package io.mycelium.actors.keyvalue;

import org.jspecify.annotations.NullMarked;
