/** The console of a virtual machine, the one {@code vm} command that is not declared. */
@NullMarked
package io.mycelium.cli.vm;

import org.jspecify.annotations.NullMarked;
