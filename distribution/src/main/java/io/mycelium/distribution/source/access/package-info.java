/**
 * The client settings for reaching a web server or registry: logins, proxies and addresses.
 *
 * <p>{@link io.mycelium.distribution.source.access.Login} reads credentials from a one-line file,
 * Docker's {@code config.json} or Maven's {@code settings.xml}. {@link
 * io.mycelium.distribution.source.access.Proxies} chooses the proxy for an address. Nothing here
 * opens a connection, and no file is read unless the operator names it.
 *
 * <p>Unusable input is an {@link java.lang.IllegalArgumentException}. Neither its message nor a
 * {@code toString} contains a password.
 */
@NullMarked
package io.mycelium.distribution.source.access;

import org.jspecify.annotations.NullMarked;
