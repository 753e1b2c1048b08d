/**
 * Replaces the certificate authority and the journal's password of a running fleet.
 *
 * <p>Each replacement first writes its new secret into the directory of the machine that runs the
 * command, and deletes that file last. Every step between can be repeated, so the same command
 * finishes a replacement that was interrupted. Nodes take each step when {@code Spread} tells them,
 * and those that were off take it by themselves.
 */
@NullMarked
package io.mycelium.machine.rotation;

import org.jspecify.annotations.NullMarked;
