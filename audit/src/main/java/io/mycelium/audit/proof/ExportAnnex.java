package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.fleet.api.NodeNames;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The facts of an export that are not in the log. Only the seal vouches for them.
 *
 * @param libraries the package URLs in the SBOM of each bundle that the writer could read, by the
 *     bundle's root
 */
public record ExportAnnex(NodeNames names, Map<Digest, List<String>> libraries) {
  /** The annex of format 1. */
  public static final ExportAnnex NONE = new ExportAnnex(NodeNames.NONE, Map.of());

  private static final int MAX = ExportHeader.MAX_BYTES;
  private static final int FIELDS = 3;

  /** Copies the map. */
  public ExportAnnex {
    libraries = Map.copyOf(libraries);
  }

  /** Releases share most of their libraries, so each is written once and then named by number. */
  void write(CborWriter out) {
    out.array(FIELDS).array(names.nameOfId().size());
    new TreeMap<>(names.nameOfId()).forEach((id, name) -> out.array(2).text(id).text(name));
    List<String> all =
        libraries.values().stream().flatMap(List::stream).distinct().sorted().toList();
    out.array(all.size());
    all.forEach(out::text);
    out.array(libraries.size());
    libraries.entrySet().stream()
        .sorted(Comparator.comparing(bundle -> bundle.getKey().hex()))
        .forEach(
            bundle -> {
              out.array(2).bytes(bundle.getKey().bytes()).array(bundle.getValue().size());
              bundle.getValue().forEach(purl -> out.integer(Collections.binarySearch(all, purl)));
            });
  }

  static ExportAnnex read(CborReader in) {
    var _ = in.array(FIELDS);
    Map<String, String> names = new HashMap<>();
    for (int left = in.array(MAX); left > 0; left--) {
      var _ = in.array(2);
      names.put(in.text(MAX), in.text(MAX));
    }
    List<String> all = Stream.generate(() -> in.text(MAX)).limit(in.array(MAX)).toList();
    Map<Digest, List<String>> libraries = new HashMap<>();
    for (int left = in.array(MAX); left > 0; left--) {
      var _ = in.array(2);
      libraries.put(
          Digest.ofRaw(in.bytes(Digest.BYTES)),
          Stream.generate(() -> all.get((int) in.integer(0, all.size() - 1L)))
              .limit(in.array(MAX))
              .toList());
    }
    return new ExportAnnex(new NodeNames(names), libraries);
  }
}
