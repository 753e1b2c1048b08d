/**
 * The client of the HTTP API. It changes to another node when one fails, and never repeats a
 * request that could take effect twice.
 */
@NullMarked
package io.mycelium.fleet.client;

import org.jspecify.annotations.NullMarked;
