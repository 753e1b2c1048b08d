/**
 * Keeps each file on two nodes, without a coordinator and without gossip.
 *
 * <p>A node that needs a file asks the others for it ({@code FilePeers}), and downloads it over the
 * data plane ({@code FileFetcher}). A node that has stored one orders another to download it
 * ({@code FleetFiles}); {@code FileNodes} chooses that node. {@code FileGroups} moves small files
 * in messages, and {@code EarlyCopies} a large one during its upload. {@code FileEndpoint} answers
 * these requests. {@code FileKeeper} goes through a node's files, replaces lost copies, and deletes
 * what no retention and no open task needs. {@code WorkerCopies} tells placement about workers.
 */
@NullMarked
package io.mycelium.actors.agent.file;

import org.jspecify.annotations.NullMarked;
