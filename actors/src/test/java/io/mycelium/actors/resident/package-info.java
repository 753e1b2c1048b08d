@NullMarked
package io.mycelium.actors.resident;

import org.jspecify.annotations.NullMarked;
