/**
 * The fleet's agreement on which releases may be installed: the totally ordered release log, and
 * each component's policy and pins, by which a version is chosen.
 */
@NullMarked
package io.mycelium.actors.release;

import org.jspecify.annotations.NullMarked;
