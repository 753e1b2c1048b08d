/**
 * Signed messages: COSE_Sign of RFC 9052 in one fixed shape. Each signer is a hybrid key and adds
 * exactly two signatures, Ed25519 and ML-DSA-65, over the same {@code Sig_structure}. Each
 * signature's protected header holds the algorithm and key id, and the message's holds the content
 * type, so neither signature can be stripped or swapped and no message can pass as another type. A
 * whole signer can be removed, so a caller that needs several must count those that {@code verify}
 * returns.
 */
@NullMarked
package io.mycelium.distribution.cose;

import org.jspecify.annotations.NullMarked;
