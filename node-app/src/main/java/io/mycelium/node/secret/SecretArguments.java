package io.mycelium.node.secret;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.runtime.mask.Credentials;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the secrets in an input. Its refusals never quote a value.
 *
 * @param publicNames the arguments that may have any value
 * @param hasStored whether a text has a stored secret
 */
record SecretArguments(Set<String> publicNames, Predicate<String> hasStored) {

  /** Why this value, or one within it, can't be stored in an event. */
  Optional<String> refusal(String name, JsonNode value) {
    if (publicNames.contains(name)) {
      return Optional.empty();
    }
    if (value.isContainerNode()) {
      Stream<Optional<String>> within =
          value.isObject()
              ? value.propertyStream().map(field -> refusal(field.getKey(), field.getValue()))
              : value.valueStream().map(item -> refusal(name, item));
      return within.flatMap(Optional::stream).findFirst();
    }
    String text = value.asText();
    if (hasStored.test(text)) {
      return Optional.of(refusal(name, "has the value of a stored secret"));
    }
    if (Credentials.hasLogin(text)) {
      return Optional.of(refusal(name, "has an address with a password"));
    }
    return (Credentials.isOne(name, text) ? Stream.of(name) : Credentials.namedIn(text))
        .filter(found -> !publicNames.contains(found))
        .findFirst()
        .map(found -> refusal(found, "looks like a secret"));
  }

  private static String refusal(String name, String finding) {
    return ("'%1$.80s' %2$s, and every viewer could read it in the event log: store it with"
            + " 'mycelium secret set', and let the component read it there. If the value is public,"
            + " add %1$.80s to the setting %3$s with 'mycelium config set'")
        .formatted(name, finding, LiveKeys.PUBLIC_ARGUMENTS);
  }
}
