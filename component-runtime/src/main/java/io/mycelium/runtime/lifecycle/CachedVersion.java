package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;

/** A complete, verified bundle on disk. */
public record CachedVersion(Version version, Digest root, long contentBytes) {}
