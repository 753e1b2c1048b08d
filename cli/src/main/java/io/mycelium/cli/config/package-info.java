/** The commands for live settings, and for the fleet as a file. */
@NullMarked
package io.mycelium.cli.config;

import org.jspecify.annotations.NullMarked;
