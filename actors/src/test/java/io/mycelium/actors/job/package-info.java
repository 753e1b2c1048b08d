@NullMarked
package io.mycelium.actors.job;

import org.jspecify.annotations.NullMarked;
