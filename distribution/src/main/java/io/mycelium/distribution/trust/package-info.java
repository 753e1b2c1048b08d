/**
 * Signing keys and their authority. A publisher's {@link io.mycelium.distribution.trust.SigningKey}
 * consists of two key pairs, Ed25519 and ML-DSA-65; both signatures are required. The public keys
 * form a {@link io.mycelium.distribution.trust.PublicKeySet}, identified by its {@link
 * io.mycelium.distribution.trust.KeyId}. A {@link io.mycelium.distribution.trust.TrustView} says
 * which key may sign which component names.
 *
 * <p>{@link io.mycelium.distribution.bundle.ComponentSignatureVerifier} turns the envelope of a
 * bundle into a {@link io.mycelium.distribution.bundle.VerifiedManifest}. No other class creates
 * one, so the type itself proves verification. Every refusal is a {@link
 * io.mycelium.distribution.trust.VerificationException} with a stable reason.
 */
@NullMarked
package io.mycelium.distribution.trust;

import org.jspecify.annotations.NullMarked;
