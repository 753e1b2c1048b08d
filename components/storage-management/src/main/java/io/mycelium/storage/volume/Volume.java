package io.mycelium.storage.volume;

import java.util.List;

/**
 * A volume as its backend reports it.
 *
 * @param replicas the number of copies that it should have
 * @param nodes the nodes whose copies are up to date, the primary first
 * @param state {@code creating}, {@code healthy}, {@code degraded} or {@code unavailable}
 * @param user empty unless it is in use
 * @param detail for people
 */
public record Volume(
    String name,
    long sizeBytes,
    int replicas,
    List<String> nodes,
    String state,
    String user,
    Source source,
    String detail) {}
