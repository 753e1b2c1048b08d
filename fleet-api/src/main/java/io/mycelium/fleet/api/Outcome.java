package io.mycelium.fleet.api;

import java.util.Map;

/** What came of a command. */
public sealed interface Outcome {
  /** It is done, and on disk. */
  record Done(Resource result) implements Outcome {}

  /** Nothing has changed. */
  record Refused(Reason reason, String message) implements Outcome {}

  /** Why a command was refused. */
  enum Reason {
    /** The request makes no sense, whatever the state. */
    INVALID,
    /** What it names does not exist. */
    NOT_FOUND,
    /** It contradicts what is already there. */
    CONFLICT,
    /** A signature, a key or a role does not allow it. */
    FORBIDDEN,
    /** Too much at once; later it may be taken. */
    OVERLOADED,
    /** The fleet can't do it now. */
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
