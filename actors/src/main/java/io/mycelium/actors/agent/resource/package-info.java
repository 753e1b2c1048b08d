/** Samples the processor, memory and disk of the machine for the node card. */
@NullMarked
package io.mycelium.actors.agent.resource;

import org.jspecify.annotations.NullMarked;
