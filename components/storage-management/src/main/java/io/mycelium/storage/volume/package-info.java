/** Volumes as their users see them, and the records and files behind those of the fleet. */
@NullMarked
package io.mycelium.storage.volume;

import org.jspecify.annotations.NullMarked;
