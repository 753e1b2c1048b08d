package io.mycelium.cli.audit;

/** Whether an advisory affects a library, in a logic of yes, no and undecided. */
enum Verdict {
  // INVARIANT: CLEAR is first and AFFECTED is last; 'and' and 'or' depend on that.
  CLEAR(""),
  UNORDERED("its version can't be ordered against the versions in question"),
  NO_VERSION("the SBOM gives no version"),
  NO_RANGE("the advisory has no range of versions, at most one of commits"),
  SIMILAR_NAME("the name is the same, but its ecosystem or namespace is not known"),
  UNREADABLE("the package URL can't be read"),
  NO_PACKAGE("an entry of the advisory names no package; name the library by its package URL"),
  UNIDENTIFIED("this file may hold the library, since not all of its content was identified"),
  NO_SBOM("a bundle has no readable SBOM for this type of package"),
  AFFECTED("");

  private final String reason;

  Verdict(String reason) {
    this.reason = reason;
  }

  static Verdict of(boolean affected) {
    return affected ? AFFECTED : CLEAR;
  }

  /** The reason for an undecided verdict; otherwise empty. */
  String reason() {
    return reason;
  }

  boolean isUndecided() {
    return this != CLEAR && this != AFFECTED;
  }

  /** The verdict as answers spell it. */
  String word() {
    return isUndecided() ? "undecided" : this == CLEAR ? "clear" : "affected";
  }

  Verdict and(Verdict other) {
    return compareTo(other) <= 0 ? this : other;
  }

  Verdict or(Verdict other) {
    return compareTo(other) >= 0 ? this : other;
  }

  Verdict not() {
    return isUndecided() ? this : of(this == CLEAR);
  }
}
