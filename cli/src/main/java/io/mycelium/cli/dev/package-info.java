/**
 * {@code mycelium dev}: reads a program's folder, or builds a module with Maven, and publishes it
 * to a local fleet, again after each change.
 *
 * <p>Each build goes through the ordinary commands and the release log. It is signed with a key in
 * the fleet's directory, to which the root delegates the component's exact name. It gets the next
 * free release version, because tasks do not select pre-releases, and the builds before it are
 * yanked, so that their tasks end and their bundles can be deleted.
 */
@NullMarked
package io.mycelium.cli.dev;

import org.jspecify.annotations.NullMarked;
