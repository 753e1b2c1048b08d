/**
 * Keeps a component's secrets out of logs and reasons.
 *
 * <p>A {@code SecretMask} finds the {@code SecretForms} of some values in a text. The mask of a
 * program lies in its attempt's folder, since a later JVM may have to log the output after the
 * secrets were changed or deleted. The mask of a Java component grows with its {@code ReadSecrets}.
 *
 * <p>This guards against accidents. A program that wants to reveal a secret can always encode it.
 */
@NullMarked
package io.mycelium.runtime.mask;

import org.jspecify.annotations.NullMarked;
