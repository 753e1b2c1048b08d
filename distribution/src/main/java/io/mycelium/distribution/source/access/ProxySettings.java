package io.mycelium.distribution.source.access;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The operator's proxy settings for a source.
 *
 * @param address the proxy, or {@value #NONE}; if empty, the environment decides
 * @param login a file with the proxy's {@code USER:PASSWORD}
 */
public record ProxySettings(Optional<String> address, Optional<Path> login) {
  /** The address that turns proxies off. */
  public static final String NONE = "none";

  /** The environment decides. */
  public static final ProxySettings DEFAULT = new ProxySettings(Optional.empty(), Optional.empty());

  /** Refuses an address that can't be used. */
  public ProxySettings {
    var _ = address.filter(text -> !text.equals(NONE)).map(text -> Proxies.parse("proxy", text));
  }

  @Override
  public String toString() {
    return "ProxySettings[%s]".formatted(address.map(Addresses::shown).orElse(""));
  }
}
