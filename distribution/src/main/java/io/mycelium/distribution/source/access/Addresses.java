package io.mycelium.distribution.source.access;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** Removes the parts of addresses that can be secret: user, password and query. */
public final class Addresses {
  private static final Pattern USER = Pattern.compile("(?<=://)[^/?#\\s]*@");

  /** Leaves the punctuation that follows an address in a sentence. */
  private static final Pattern QUERY = Pattern.compile("(?<=[^\\s?])\\?[^\\s#]*[^\\s#:,.)'\"]");

  private Addresses() {}

  /** Parses an address; the error does not repeat its secrets. */
  @SuppressWarnings("UnusedException") // The cause quotes the whole address.
  public static URI parse(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "'%s' is not a URL (%s); percent-encode special characters"
              .formatted(shown(text), e.getReason()));
    }
  }

  /** An address for messages, events and labels. */
  public static String shown(URI address) {
    String text = address.toString();
    if (address.getRawAuthority() != null && address.getHost() == null) {
      return shown(text);
    }
    return USER.matcher(text).replaceFirst("").replaceFirst("^([^?#]*)\\?[^#]*", "$1");
  }

  /** The same for a malformed address, whose password may contain any character. */
  public static String shown(String text) {
    int query = text.indexOf('?');
    int user = text.lastIndexOf('@');
    int scheme = text.indexOf("://");
    int host = scheme < 0 || (user >= 0 && user < scheme) ? 0 : scheme + "://".length();
    int end = query < 0 ? text.length() : query;
    return text.substring(0, Math.min(host, end))
        + text.substring(Math.min(Math.max(host, user + 1), end), end);
  }

  /** A text without the secrets of the addresses in it. */
  public static String redacted(String text) {
    return QUERY.matcher(USER.matcher(text).replaceAll("")).replaceAll("");
  }

  /** An address to request: with its query, without user and password. */
  public static URI withoutUser(URI address) {
    return address.getRawUserInfo() == null
        ? address
        : URI.create(USER.matcher(address.toString()).replaceFirst(""));
  }
}
