/**
 * {@code mycelium init} and {@code mycelium publish}: from the folder of a component to a release.
 *
 * <p>A program's folder is bundled as it is, and a Maven module is built first. Without {@code
 * --key}, a key in the fleet's directory signs, and the root delegates the component's exact name
 * to it. The bundle then takes the same way as with {@code release publish}.
 */
@NullMarked
package io.mycelium.cli.publish;

import org.jspecify.annotations.NullMarked;
