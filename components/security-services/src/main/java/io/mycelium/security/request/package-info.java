/** Checked inputs and refusals, shared by operations and routes. */
@NullMarked
package io.mycelium.security.request;

import org.jspecify.annotations.NullMarked;
