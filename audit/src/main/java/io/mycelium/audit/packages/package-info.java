/**
 * Finds installed packages by the files that describe them, for SBOMs.
 *
 * <p>{@code publish} searches images and the folders of programs. An audit searches the files of
 * every other bundle too, since the SBOM of its author may omit some.
 */
@NullMarked
package io.mycelium.audit.packages;

import org.jspecify.annotations.NullMarked;
