package io.mycelium.distribution.release;

import io.mycelium.distribution.trust.KeyId;
import java.util.SortedSet;

/**
 * A statement in the log.
 *
 * @param index its index in the log, from 1
 * @param signers the keys that signed it
 * @param statement the decoded statement
 * @param signed the bytes that were signed
 */
public record LogEntry(
    long index, SortedSet<KeyId> signers, ReleaseStatement statement, SignedStatement signed) {}
