/** The program that a node runs in its sandbox to unpack the layers of an image. */
@NullMarked
package io.mycelium.image;

import org.jspecify.annotations.NullMarked;
