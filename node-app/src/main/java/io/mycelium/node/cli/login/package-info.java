/** The commands that store, choose and delete contexts. */
@NullMarked
package io.mycelium.node.cli.login;

import org.jspecify.annotations.NullMarked;
