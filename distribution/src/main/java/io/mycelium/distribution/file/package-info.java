/**
 * Files named by their SHA-256: the inputs, outputs and finished logs of tasks. Events hold only a
 * {@code StoredFile}; the bytes are on the disks of the nodes, behind {@code FileStore}.
 *
 * <p>This package has one node's part. Bytes arrive in a {@code FileDraft}, from a local file, from
 * {@code FileUploads} or from {@code FileDownloads}, or in a group of {@code InlineFiles}, and
 * enter the {@code FileFolder} by a rename once they are verified and on disk. {@code FileChunks}
 * presents a file to the swarm and the data plane as content in chunks, like a bundle. {@code
 * FileChecks} detects damaged copies, and {@code SharedForces} is the group commit of small files.
 *
 * <p>A <em>huge</em> file has more than 10 GiB. It may have more chunks than the swarm handles, so
 * it is downloaded in order into {@code FileUploads}, and the digests of its chunks travel in
 * pages.
 */
@NullMarked
package io.mycelium.distribution.file;

import org.jspecify.annotations.NullMarked;
