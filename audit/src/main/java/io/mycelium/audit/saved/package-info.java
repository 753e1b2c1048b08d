/**
 * Saves views of the event log in files, so that a query reads only the events after them.
 *
 * <p>These files are derived data. A {@link io.mycelium.audit.saved.SavedFile} names the last event
 * that it includes by index and digest, and everything else that its content depends on as its
 * basis. A file that is missing, damaged, of another log or of another basis is not used, and the
 * view is folded from the log again. {@link io.mycelium.audit.saved.ViewSaver} keeps the files
 * current. A query that finds its file far behind first asks a {@link
 * io.mycelium.audit.saved.Lender}.
 *
 * <p>The content of each view is a {@link io.mycelium.audit.saved.Fold}, and only {@link
 * io.mycelium.audit.saved.ViewReader} reads the feed for it. Each view has its own position,
 * because it is loaded only while it is asked or saved.
 */
@NullMarked
package io.mycelium.audit.saved;

import org.jspecify.annotations.NullMarked;
