/** The residents that a worker runs without a link: their orders, their files and their runs. */
@NullMarked
package io.mycelium.node.offline;

import org.jspecify.annotations.NullMarked;
