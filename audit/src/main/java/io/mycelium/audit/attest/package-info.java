/**
 * The signed history of one result, in formats that other tools read.
 *
 * <p>A {@link io.mycelium.audit.attest.Provenance} is the history. {@code SlsaStatement} writes it
 * as an in-toto statement, and {@link io.mycelium.audit.attest.Attestation} signs that in a DSSE
 * envelope, with the certificates that lead to the fleet's root. This package reads no event log.
 */
@NullMarked
package io.mycelium.audit.attest;

import org.jspecify.annotations.NullMarked;
