/**
 * The logs of attempts on the disk of one node.
 *
 * <p>{@link io.mycelium.node.log.LogFolder} has a folder of segments for each running attempt that
 * has logged, and one file for each attempt that has ended. Every line carries its number, so a
 * reader sees which lines are missing, and finds a line by binary search. Lines are handed to the
 * operating system one by one, and so survive the death of the node's process.
 */
@NullMarked
package io.mycelium.node.log;

import org.jspecify.annotations.NullMarked;
