/**
 * The dashboard: static pages and their login. The scripts are resources of this package, and read
 * the fleet through the HTTP API.
 *
 * <p>A caller with an API token gets a one-time code. The browser exchanges the code for a login of
 * two secrets: an HttpOnly cookie, and a key that the page sends in a header. Each request needs
 * both, because a browser sends a cookie to every port of a host, also to one that a component has
 * opened, while only the page's own origin can read the key.
 */
@NullMarked
package io.mycelium.node.dashboard;

import org.jspecify.annotations.NullMarked;
