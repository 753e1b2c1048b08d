/** The commands for keys, and the signing of release log statements by one or several people. */
@NullMarked
package io.mycelium.cli.keys;

import org.jspecify.annotations.NullMarked;
