/**
 * The median and maximum usage of the items of jobs and steps. Only the events of the items' tasks
 * store usage. A member reads each ended item once, for a limited time in each request, and keeps
 * bounded sums of the last few jobs and runs in memory.
 */
@NullMarked
package io.mycelium.node.api.usage;

import org.jspecify.annotations.NullMarked;
