/**
 * Jobs: one task for each item of a list, a bounded number at a time.
 *
 * <p>The items are stored first, as pages that are named by their digests. A job's events hold the
 * digests and the ends of items. The open items follow from these events, so a start is not stored:
 * after a recovery the job submits its open items again, and their ids make that harmless.
 */
@NullMarked
package io.mycelium.actors.job;

import org.jspecify.annotations.NullMarked;
