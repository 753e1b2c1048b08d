/**
 * The commands that components declare in their manifests.
 *
 * <p>{@link io.mycelium.cli.declared.DeclaredVerbs} turns each extension into a picocli command.
 * {@code Interpreter} runs its steps, which can only submit tasks of that component, read its
 * tables, call its routes, and use the files that the user has named.
 */
@NullMarked
package io.mycelium.cli.declared;

import org.jspecify.annotations.NullMarked;
