package io.mycelium.testbed;

import java.util.List;

/** Lets the tests of other packages use {@link Programs}. */
public final class TestPrograms {

  private TestPrograms() {}

  public static List<String> script(String text, Object... arguments) {
    return Programs.script(text, arguments);
  }

  public static ProcessBuilder builder(List<String> command) {
    return Programs.builder(command);
  }

  public static String done(ProcessBuilder builder) {
    return Programs.done(builder);
  }

  public static Verbs.Ended run(ProcessBuilder builder) {
    return Programs.run(builder);
  }

  public static void require(String program, String debianPackage) {
    Programs.require(program, debianPackage);
  }
}
