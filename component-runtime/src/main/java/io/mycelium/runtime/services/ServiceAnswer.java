package io.mycelium.runtime.services;

/** The result of a call, in its transferred form. */
public sealed interface ServiceAnswer {
  /**
   * The call has returned.
   *
   * @param by the human-readable name of the offer
   * @param value the result, as {@link ValueWriter} writes it
   */
  record Returned(String by, byte[] value) implements ServiceAnswer {}

  /** The call has failed, or was given up. */
  record Failed(String why) implements ServiceAnswer {}

  /** The arguments do not fit the method; nothing was called. */
  record Refused(String why) implements ServiceAnswer {}

  /** No provider offered the service in time; nothing was called. */
  record Unavailable(String why) implements ServiceAnswer {}

  /** The offer takes no more calls; nothing was called, so another offer may be tried. */
  record Untaken() implements ServiceAnswer {}
}
