/**
 * The sources that bundles are downloaded from.
 *
 * <p>A {@link io.mycelium.distribution.source.Source} opens one session per bundle; the session
 * lists its chunks and delivers them one at a time. Sources do not check digests: the caller must
 * verify every chunk before writing it, even one from a trusted source.
 *
 * <p>This package has the two trusted sources that need no other service: a folder of bundle files
 * and a web server. The content is the last part of a bundle file, so both read a chunk at {@code
 * length - contentBytes + offset}. Peer sources are in the package {@code peer}.
 */
@NullMarked
package io.mycelium.distribution.source;

import org.jspecify.annotations.NullMarked;
