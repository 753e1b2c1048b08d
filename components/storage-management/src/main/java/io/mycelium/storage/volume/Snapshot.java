package io.mycelium.storage.volume;

import java.time.Instant;

/**
 * The content of a volume at one time. Its name is unique among the snapshots of all volumes.
 *
 * @param node the node that keeps it
 */
public record Snapshot(String name, String volume, long sizeBytes, Instant created, String node) {}
