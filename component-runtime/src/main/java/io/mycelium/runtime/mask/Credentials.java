package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells passwords, keys and tokens from ordinary values, by their names and their looks. */
public final class Credentials {
  private static final Pattern PASSWORD_NAME =
      Pattern.compile("(?i).*(passw(or)?d|passphrase|(access|api|private|secret)[_.-]?key)");

  /** These names also stand for ordinary things, so the value decides. */
  private static final Pattern TOKEN_NAME = Pattern.compile("(?i).*token|authorization");

  private static final Pattern SECRET_NAME = Pattern.compile("(?i).*(secret|credentials?)");

  /** The tokens of paging, of locks and of language models. */
  private static final Pattern PUBLIC_TOKEN_NAME =
      Pattern.compile(
          "(?i)(.*[_.-])?((next)?page|next|continuation|sync|resume|idempotency|fencing|lock"
              + "|[be]os|pad|unk|mask|sep|cls|start|stop|end)[_.-]?token");

  /** Too short a value, a keyword, a variable, a placeholder, a path or the name of a file. */
  private static final Pattern NO_VALUE =
      Pattern.compile(
          ".{0,3}|(?i:true|false|none|null)|\\$?\\{.*}|<.*>|\\*+|(\\.{0,2}|~)/[a-z._-]+(/.*)?"
              + "|['\"]?\\$([A-Z_]+|[A-Z][A-Z\\d]*+_[A-Z\\d_]+|[a-z_]*(password|token|key)|\\{\\w+})(/.*)?['\"]?"
              + "|[\\w./-]+\\.(json|key|pem|txt|ya?ml)");

  private static final Pattern TOKEN = Pattern.compile("(Bearer |Basic )?\\p{Graph}{6,}");

  /** A word, with punctuation at its ends, or a number. */
  private static final Pattern WORD =
      Pattern.compile("\\W*+([A-Za-z][a-z']{0,18}|[A-Z]{1,12}|[\\d.]{1,19})\\W*");

  /** As the name of a stored secret: {@code db-password} or {@code k3s-token}. */
  private static final Pattern HYPHENATED =
      Pattern.compile("(?=.{1,63}$)[a-z]+(\\d{1,2}[a-z]?)?([.-][a-z]*+(\\d{1,2}[a-z]?)?)+");

  /** Eight characters with a letter and a digit, twenty of any kind, or the end of a UUID. */
  private static final Pattern GENERATED =
      Pattern.compile(
          "(?<!\\p{Alnum})((?=\\p{Alpha}*+\\d)(?=\\d*+\\p{Alpha})\\p{Alnum}{8}|\\p{Alnum}{20})"
              + "|-\\p{XDigit}{4}-\\p{XDigit}{12}");

  /** A name with its value, as in a query, an option or YAML; not a call in a program's code. */
  private static final Pattern PAIR =
      Pattern.compile(
          "(?<![\\w.-])([\\w.-]{1,64}+)(?:['\"]? ?[:=] {0,8}+"
              + "|(?<=--[\\w.-]{1,62})(?<!--(?:no|ask|prompt)-[\\w.-]{1,62}) (?!-))"
              + "['\"]?(?=([\\w.~+/%=-]{8,256}+)(?![(\\[]))");

  private static final Pattern LOGIN = Pattern.compile("://[^/:@\\s]*+:([^/@\\s]++)@");

  private Credentials() {}

  /** Whether a name ends with a word like {@code password} or {@code token}. */
  public static boolean isName(String name) {
    return Stream.of(PASSWORD_NAME, TOKEN_NAME, SECRET_NAME)
            .anyMatch(pattern -> pattern.matcher(name).matches())
        && !PUBLIC_TOKEN_NAME.matcher(name).matches();
  }

  /** Whether a value with this name is likely to be a credential. */
  public static boolean isOne(String name, String value) {
    if (!isName(name) || NO_VALUE.matcher(value).matches()) {
      return false;
    }
    return PASSWORD_NAME.matcher(name).matches()
        || (TOKEN.matcher(value).matches()
            && !WORD.matcher(value).matches()
            && !(SECRET_NAME.matcher(name).matches() && HYPHENATED.matcher(value).matches()));
  }

  /** The names of the credentials within a text. Prose and code pass, as they look ungenerated. */
  public static Stream<String> namedIn(String text) {
    return PAIR.matcher(text)
        .results()
        .filter(pair -> isOne(pair.group(1), pair.group(2)) && looksGenerated(pair.group(2)))
        .map(pair -> pair.group(1).replaceFirst("^-+", ""));
  }

  /** Whether a text has an address with a password. */
  public static boolean hasLogin(String text) {
    return LOGIN.matcher(text).results().anyMatch(is -> !is.group(1).matches("[$<{*].*"));
  }

  /** The lines and values of a stored secret that may give access. */
  public static List<String> in(byte[] secret) {
    return SecretParts.credentials(new String(secret, UTF_8)).toList();
  }

  /** Whether a text has a word that is unlikely to be a person's choice for a name. */
  public static boolean looksGenerated(String text) {
    return GENERATED.matcher(text).find();
  }
}
