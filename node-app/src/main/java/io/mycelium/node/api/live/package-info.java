/**
 * Assembles the API of a member from the packages of its subjects: its ports, the kinds of resource
 * and the sections of the fleet file.
 */
@NullMarked
package io.mycelium.node.api.live;

import org.jspecify.annotations.NullMarked;
