/**
 * Turns a container image or a conda environment into a release. Opening an {@link
 * io.mycelium.cli.image.ImageSource} only fixes its digest. Its layers are fetched or built if the
 * fleet lacks that digest, and are then read once for their size and their packages. Nothing is
 * unpacked here.
 */
@NullMarked
package io.mycelium.cli.image;

import org.jspecify.annotations.NullMarked;
