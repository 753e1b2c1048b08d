/** The commands that store, choose and delete contexts. */
@NullMarked
package io.mycelium.cli.login;

import org.jspecify.annotations.NullMarked;
