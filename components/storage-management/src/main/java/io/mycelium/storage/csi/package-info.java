/**
 * The Container Storage Interface for the fleet's volumes.
 *
 * <p>{@link MyceliumCSIDriver} serves the three services of {@code csi.proto} on a Unix socket. The
 * controller acts on the whole fleet from any node. The node service attaches a volume's file to a
 * loop device, mounts that at the staging path, and binds the staging path to each target path. A
 * block volume takes the same steps with the device's node in place of a file system.
 *
 * <p>Mounts and loop devices outlive the component, so each call reads them from the kernel. {@link
 * Attachments} stores only which file belongs to which volume.
 */
@NullMarked
package io.mycelium.storage.csi;

import org.jspecify.annotations.NullMarked;
