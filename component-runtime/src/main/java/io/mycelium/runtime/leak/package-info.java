/**
 * Finds the references that keep a slot's class loader alive after its unload deadline.
 *
 * <p>{@link io.mycelium.runtime.leak.HeapDumps} writes a heap dump into a folder of the node, has a
 * child JVM ({@link io.mycelium.runtime.leak.HeapWalkMain}) analyze it, and deletes it. The child
 * maps the file, indexes it in one pass, and follows strong references from the GC roots, breadth
 * first, to the requested class loaders. Its output contains names of classes, fields and threads,
 * never a value.
 *
 * <p>{@link io.mycelium.runtime.leak.LeakLimits} bounds the dump's size, the disk space left free,
 * and the child's time and heap. Dumps run one at a time, at most one per interval.
 */
@NullMarked
package io.mycelium.runtime.leak;

import org.jspecify.annotations.NullMarked;
