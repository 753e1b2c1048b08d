/** The {@code vm} commands. They submit and read tasks of the component {@code vm-manager}. */
@NullMarked
package io.mycelium.cli.vm;

import org.jspecify.annotations.NullMarked;
