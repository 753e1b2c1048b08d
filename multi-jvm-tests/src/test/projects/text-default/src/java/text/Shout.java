package text;

import java.util.Locale;
import java.util.function.UnaryOperator;

/** A service provider that is also a program. */
public final class Shout implements UnaryOperator<String> {
  @Override
  public String apply(String text) {
    return text.toUpperCase(Locale.ROOT);
  }

  public static void main(String[] arguments) {
    System.exit(arguments.length);
  }
}
