/** The component: its operations, and the routes for calls that depend on who asks. */
@NullMarked
package io.mycelium.security;

import org.jspecify.annotations.NullMarked;
