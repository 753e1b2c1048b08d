/**
 * The component {@code storage-management}: its operations, and the volumes that the fleet itself
 * keeps.
 *
 * <p>A volume is a record in the component's store and a sparse file on each of its nodes. An
 * operation may start on any node, and is forwarded to the volume's primary if it needs the file.
 * The record is written before the file, so repeating an interrupted operation completes it.
 */
@NullMarked
package io.mycelium.storage;

import org.jspecify.annotations.NullMarked;
