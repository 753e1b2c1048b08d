package io.mycelium.distribution.file;

/**
 * A file on one node.
 *
 * @param keptAtMs when its retention began, in milliseconds since the epoch
 */
public record FileCopy(StoredFile file, long keptAtMs) {}
