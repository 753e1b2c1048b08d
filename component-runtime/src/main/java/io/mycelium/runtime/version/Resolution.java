package io.mycelium.runtime.version;

import java.util.List;

/** The result of resolving a component with all its dependencies. */
public sealed interface Resolution {
  /**
   * One version of each component that is needed.
   *
   * @param loadOrder each version after its dependencies, the requested one last
   * @param remarks human-readable notes on versions that were avoided, or chosen anyway, after
   *     observed failures
   */
  record Selected(List<PublishedVersion> loadOrder, List<String> remarks) implements Resolution {
    /** Copies the lists. */
    public Selected {
      loadOrder = List.copyOf(loadOrder);
      remarks = List.copyOf(remarks);
    }
  }

  /**
   * There is no such selection, or none was found within the limits.
   *
   * @param reasons one for each alternative that was tried, as a chain from the requested component
   *     to the missing dependency
   */
  record Refused(List<String> reasons) implements Resolution {
    /** Copies the list. */
    public Refused {
      reasons = List.copyOf(reasons);
    }

    /** All reasons in one text. */
    public String text() {
      return String.join("; ", reasons);
    }
  }
}
