/** Searches and forwards the audit records in the event log. */
@NullMarked
package io.mycelium.security.audit;

import org.jspecify.annotations.NullMarked;
