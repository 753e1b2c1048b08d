/**
 * The server side of the embedded journal: database, users, force and backup.
 *
 * <p>Nodes log in as a user that can only append to the journal and read it. H2's administrator can
 * run arbitrary Java code, so that password is stored beside the database and never leaves the
 * journal's directory.
 */
@NullMarked
package io.mycelium.persistence.h2.server;

import org.jspecify.annotations.NullMarked;
