package io.mycelium.runtime.lifecycle;

import io.mycelium.distribution.source.SourceKind;

/**
 * The bytes that one source has delivered.
 *
 * @param source the id of a peer or of a trusted source
 * @param kind the link: a peer in the same zone, a peer in another zone, or a trusted source
 * @param transferredBytes verified bytes
 */
public record SourceBytes(String source, SourceKind kind, long transferredBytes) {}
