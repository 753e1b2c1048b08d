/**
 * The live settings as the event log has them.
 *
 * <p>Each change is one write to the only key of a key-value store of the core. That key's version
 * orders all changes, and the settings are the fold of its events.
 */
@NullMarked
package io.mycelium.audit.setting;

import org.jspecify.annotations.NullMarked;
