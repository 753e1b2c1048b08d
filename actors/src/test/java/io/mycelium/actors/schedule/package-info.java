@NullMarked
package io.mycelium.actors.schedule;

import org.jspecify.annotations.NullMarked;
