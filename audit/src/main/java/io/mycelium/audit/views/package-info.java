/**
 * Turns the states and events of entities into resources, for the live API and for a replay alike.
 */
@NullMarked
package io.mycelium.audit.views;

import org.jspecify.annotations.NullMarked;
