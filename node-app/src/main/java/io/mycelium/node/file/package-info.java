/** The stored files of tasks on a node. */
@NullMarked
package io.mycelium.node.file;

import org.jspecify.annotations.NullMarked;
