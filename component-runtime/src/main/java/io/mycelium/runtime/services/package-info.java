/**
 * Service calls between the components of one node. A provider offers an implementation under a
 * contract, and a consumer gets a proxy that is bound at each call. Neither side references objects
 * of the other: values are copied, failures are passed as text, and a call runs on a thread of the
 * provider. A provider can therefore be unloaded while its consumers keep running. A consumer that
 * accepts the limits of a {@code DirectCall} may lend its own thread instead.
 *
 * <p>{@code ValueWriter} and {@code ValueReader} encode and decode every call. {@code
 * ServiceEndpoint} and {@code Target} abstract the transport: direct, or over one or two sockets.
 */
@NullMarked
package io.mycelium.runtime.services;

import org.jspecify.annotations.NullMarked;
