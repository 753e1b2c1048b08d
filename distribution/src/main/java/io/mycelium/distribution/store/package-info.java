/**
 * A node's copy of the release log on disk. The file {@code statements} has the signed bytes, and
 * the file {@code index} has a checksummed frame for each, with its outline and its offset. Both
 * are only appended to, and whatever they lack is read from the fleet again.
 */
@NullMarked
package io.mycelium.distribution.store;

import org.jspecify.annotations.NullMarked;
