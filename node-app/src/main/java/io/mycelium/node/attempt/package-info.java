/**
 * Connects the attempts on a node with the fleet's files.
 *
 * <p>An attempt gets a private folder with its inputs before its slot runs it. After the slot's
 * outcome, its outputs and its log are stored on two nodes, and only then is the runner told of the
 * end. The folder is then deleted. An attempt without files and log lines touches no thread.
 *
 * <p>A log that no outcome event names, as after a time limit or a restart, is stored later and
 * sent to its task. The folder of logs remembers each log until its task has recorded it. The
 * standard output of a program without a result takes the same way, after its log.
 */
@NullMarked
package io.mycelium.node.attempt;

import org.jspecify.annotations.NullMarked;
