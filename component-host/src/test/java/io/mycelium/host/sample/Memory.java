package io.mycelium.host.sample;

/** A thread local that is never removed; only in bundles with the trait {@code remembers}. */
public final class Memory {
  private static final ThreadLocal<Object> LAST = new ThreadLocal<>();

  private Memory() {}

  static void keep(Object value) {
    LAST.set(value);
  }
}
