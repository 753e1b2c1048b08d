package io.mycelium.audit.saved;

import java.nio.file.Path;
import java.util.List;

/** The saved views of another member, each named by the path of this member's own. Calls block. */
public interface Lender {
  /** Up to so many bytes of a file; none at its end, or if it can't be had. */
  byte[] read(Path file, long offset, int length);

  /** The names of the files in a folder. */
  List<String> names(Path folder);
}
