/** Opens, creates and moves the store of a fleet's journal. */
@NullMarked
package io.mycelium.machine.journal;

import org.jspecify.annotations.NullMarked;
