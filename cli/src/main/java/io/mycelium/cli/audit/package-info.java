/** The {@code audit} commands, which query the event log of a fleet. */
@NullMarked
package io.mycelium.cli.audit;

import org.jspecify.annotations.NullMarked;
