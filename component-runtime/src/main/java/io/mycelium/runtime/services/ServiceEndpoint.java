package io.mycelium.runtime.services;

import java.util.List;

/** The endpoint at which slots offer and call services: a node's exchange, or a proxy of it. */
public interface ServiceEndpoint {
  /** Adds an offer, which waiting calls then use. */
  Offer offer(Contract service, Provider provider, Target target);

  /** The required services that have no provider now. */
  List<Contract> missing(List<Contract> required);

  /**
   * Calls the service's current provider, and waits a while if there is none. If the thread is
   * interrupted, the call fails and the thread stays interrupted.
   *
   * @param consumer the human-readable name of the caller
   */
  ServiceAnswer call(Contract required, String consumer, ServiceCall call);
}
