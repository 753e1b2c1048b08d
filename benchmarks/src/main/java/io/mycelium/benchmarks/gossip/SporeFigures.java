package io.mycelium.benchmarks.gossip;

import java.time.Duration;

/**
 * The results of a simulation of spores.
 *
 * @param slowest the longest time that any update took to reach 99 % of the nodes
 * @param idleBytesPerSecond the average rate that a node sent, and also received, while nothing
 *     changed
 */
public record SporeFigures(Duration slowest, double idleBytesPerSecond) {}
