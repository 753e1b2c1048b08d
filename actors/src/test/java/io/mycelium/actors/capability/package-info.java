@NullMarked
package io.mycelium.actors.capability;

import org.jspecify.annotations.NullMarked;
