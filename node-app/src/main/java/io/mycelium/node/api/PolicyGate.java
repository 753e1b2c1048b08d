package io.mycelium.node.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Asks the security policy. Calls block, and throw {@code UnavailableException} without answer. */
public interface PolicyGate {

  /** The version in force; 0 if no policy is set. */
  long version();

  /** Why the policy denies the first of these actions that it denies. The denial is recorded. */
  Optional<String> denial(List<Map<String, String>> checks);
}
