package io.mycelium.api;

/**
 * The services that this component offers to other components or calls on them.
 *
 * <p>A contract is a public interface in an exported package. Both components bundle the jar of its
 * module and name the interface in their manifests, the provider under {@code provides} and the
 * consumer under {@code requires}. Each side loads its own copy, so the versions may differ.
 *
 * <p>Values are passed by copy: strings, numbers, times, arrays, lists, sets, maps, optionals, and
 * public records and enums of the contract's module. Records and their components are matched by
 * name. A record component that the receiver does not know is dropped; one that the receiver
 * expects but does not get becomes an empty optional or is refused.
 *
 * <p>A call runs on a thread of the provider while the caller blocks; interrupting the caller
 * interrupts the call. When a provider is replaced, running calls may finish and new calls go to
 * the new provider.
 */
public interface Services {
  /** The timeout of a call in seconds. */
  int MAX_CALL_SECONDS = 60;

  /** The most concurrent calls of one offered service. */
  int MAX_CALLS = 1_024;

  /** The largest encoded size of a call's arguments, and of its result, in bytes. */
  int MAX_CALL_BYTES = 8 << 20;

  /**
   * Offers an implementation until the registration is closed or the component unloads.
   *
   * @throws IllegalArgumentException when the manifest does not provide the contract
   * @throws IllegalStateException when it is offered already
   */
  <S> Registration offer(Class<S> contract, S implementation);

  /**
   * Returns a proxy that sends each call to the newest provider in the manifest's range. Without a
   * provider, a call waits a few seconds and then throws {@link NotAvailableException}. A failed
   * call throws {@link ServiceFailedException}, and one with a value that can't be copied throws
   * {@link IllegalArgumentException}.
   *
   * @throws IllegalArgumentException when the manifest does not require the contract
   */
  <S> S require(Class<S> contract);
}
