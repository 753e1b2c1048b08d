/** The {@code volume} commands. Each is a task of the component {@code storage-management}. */
@NullMarked
package io.mycelium.cli.volume;

import org.jspecify.annotations.NullMarked;
