package io.mycelium.benchmarks.gossip;

import java.time.Duration;

/**
 * What simulated spores took.
 *
 * @param slowest of all news, until 99 % of the nodes knew it
 * @param idleBytesPerSecond what a node sent on average while nothing changed, and received as well
 */
public record SporeFigures(Duration slowest, double idleBytesPerSecond) {}
