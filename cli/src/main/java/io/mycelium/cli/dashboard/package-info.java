/** The command that opens the dashboard, and its local server for fleets behind TLS. */
@NullMarked
package io.mycelium.cli.dashboard;

import org.jspecify.annotations.NullMarked;
