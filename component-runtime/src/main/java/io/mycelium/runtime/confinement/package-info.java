/**
 * Limits for child processes, enforced by control groups (version 2) where the system has them, and
 * the termination of whole process trees.
 */
@NullMarked
package io.mycelium.runtime.confinement;

import org.jspecify.annotations.NullMarked;
