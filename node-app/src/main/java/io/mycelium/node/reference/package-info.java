/** Reads from the journal who refers to stored files. Nothing here changes or deletes a file. */
@NullMarked
package io.mycelium.node.reference;

import org.jspecify.annotations.NullMarked;
