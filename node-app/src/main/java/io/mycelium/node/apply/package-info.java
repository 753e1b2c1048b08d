/**
 * The fleet as a file.
 *
 * <p>A plan compares each section of a file with the fleet, and checks every difference before it
 * runs the first step. Steps are ordinary orders and no transaction, so a plan that stops halfway
 * is finished by applying the file again.
 */
@NullMarked
package io.mycelium.node.apply;

import org.jspecify.annotations.NullMarked;
