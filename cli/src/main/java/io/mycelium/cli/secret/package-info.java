/** The commands for the secrets of components. */
@NullMarked
package io.mycelium.cli.secret;

import org.jspecify.annotations.NullMarked;
