/** The commands that add and remove residents and services. */
@NullMarked
package io.mycelium.cli.resident;

import org.jspecify.annotations.NullMarked;
