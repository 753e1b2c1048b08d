package io.mycelium.actors.service;

import io.mycelium.actors.event.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of {@link ServiceActor}. */
public sealed interface ServiceReply extends WireMessage {
  /** There is no service of this name. */
  record Unknown() implements ServiceReply {}

  /** The service has another rule, which stays. */
  record OtherRule() implements ServiceReply {}

  /** A request can't be carried out; the reason has the service as its subject. */
  record Refused(String reason) implements ServiceReply {}

  /** The revision that a rollback would return to. */
  record Earlier(Revisions.Proven found) implements ServiceReply {}

  /**
   * The current status of the service.
   *
   * @param reason why it is not running as the rule asks; empty if it is
   * @param addresses HOST:PORT of the members that listen
   * @param stopped the last replicas that have stopped
   * @param undrained the addresses of the members that are not drained
   * @param onRequest whether an operator has asked for the rollback; null from 0.4.0
   */
  record Description(
      String name,
      ServiceRule rule,
      Status status,
      String reason,
      int wanted,
      long connections,
      List<String> addresses,
      List<Replica> replicas,
      List<Replica.Stopped> stopped,
      List<String> undrained,
      @Nullable Boolean onRequest)
      implements ServiceReply {}

  /** The status of a service: the first of these that applies. */
  enum Status {
    /** The service is being removed. */
    REMOVING,
    /** A member can't listen on the port, or a replica has failed and is not replaced yet. */
    FAILING,
    /** Replicas are being replaced. */
    UPDATING,
    /** Too few replicas are healthy, or a member does not know the endpoints yet. */
    STARTING,
    /** An update or a restart was given up, and the service runs as before it. */
    ROLLED_BACK,
    /** The replicas are as the rule asks. */
    RUNNING,
    /** No replica is needed until a connection comes. */
    IDLE
  }
}
