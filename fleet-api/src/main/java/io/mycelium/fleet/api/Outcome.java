package io.mycelium.fleet.api;

import java.util.Map;

/** The result of a command, or its refusal. */
public sealed interface Outcome {
  /** The command has taken effect, and is on disk. */
  record Done(Resource result) implements Outcome {}

  /** The command was refused, and has changed nothing. */
  record Refused(Reason reason, String message) implements Outcome {}

  /** Why a command was refused. */
  enum Reason {
    /** The request is invalid in any state. */
    INVALID,
    /** A resource that the request names does not exist. */
    NOT_FOUND,
    /** The request conflicts with the current state. */
    CONFLICT,
    /** A signature, a key or a role does not allow the request. */
    FORBIDDEN,
    /** A limit is reached; the request may succeed later. */
    OVERLOADED,
    /** The fleet can't serve the request now. */
    UNAVAILABLE
  }

  /** A result with one fact. */
  static Done done(String name, Map<String, Object> facts) {
    return new Done(new Resource(name, facts));
  }

  /** A result with the facts of a record. */
  static Done done(String name, ApiRecord facts) {
    return new Done(Resource.of(name, facts));
  }

  /** The result; a refusal is thrown as an {@link ApiException}. */
  default Resource orThrow() {
    return switch (this) {
      case Done(var result) -> result;
      case Refused(var reason, String message) ->
          throw new ApiException(ApiError.of(reason), message);
    };
  }
}
