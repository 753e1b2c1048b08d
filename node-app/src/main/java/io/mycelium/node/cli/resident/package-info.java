/** The commands that add and remove residents. */
@NullMarked
package io.mycelium.node.cli.resident;

import org.jspecify.annotations.NullMarked;
