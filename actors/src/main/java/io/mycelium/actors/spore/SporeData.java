package io.mycelium.actors.spore;

/** Marks the types that {@link SporeSerializer} writes. */
sealed interface SporeData permits CardBucket {}
