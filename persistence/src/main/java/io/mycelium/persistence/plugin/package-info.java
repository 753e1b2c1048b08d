/**
 * Opens the store that a connection file names, and serves it to Pekko Persistence. No actor
 * blocks: appends are asynchronous, and other calls run on a few threads, each within a time limit.
 */
@NullMarked
package io.mycelium.persistence.plugin;

import org.jspecify.annotations.NullMarked;
