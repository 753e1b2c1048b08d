/**
 * The code that commands share to reach a fleet: the HTTP client, the options that choose a fleet,
 * and the resolution of names and keys.
 */
@NullMarked
package io.mycelium.cli.client;

import org.jspecify.annotations.NullMarked;
