/**
 * Files named by their SHA-256: the inputs, outputs and finished logs of tasks. Events hold only a
 * {@code StoredFile}; the bytes are on the disks of the nodes, behind {@code FileStore}.
 */
@NullMarked
package io.mycelium.distribution.file;

import org.jspecify.annotations.NullMarked;
