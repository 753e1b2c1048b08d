/**
 * Runs unsigned commands on the fleet, for people and for workflow engines.
 *
 * <p>A command is one task of a shell component. Its input is an {@link
 * io.mycelium.cli.exec.Invocation}, and the names of its files say where they belong. The
 * component's script {@code exec.sh} is the other side of that protocol. The command can forge what
 * the script returns, so only the caller's own declarations decide which local paths are written.
 */
@NullMarked
package io.mycelium.cli.exec;

import org.jspecify.annotations.NullMarked;
