package io.mycelium.node.release;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.actors.role.LedgerStore;
import io.mycelium.actors.witness.WitnessLedger;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.DurableFile;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A node's ledger of witnesses in a file of one line: {@code mycelium-witnesses 1 APPOINTMENT
 * SERIAL [WITNESSES] [SIGNED]}, with commas between node ids.
 */
public final class WitnessFile implements LedgerStore {
  private static final String IDS = "\\[((?:[0-9a-f]{64}(?:,[0-9a-f]{64}){0,6})?)]";
  private static final Pattern LINE =
      Pattern.compile("mycelium-witnesses 1 ([0-9]{1,18}) ([0-9]{1,18}) " + IDS + " " + IDS + "\n");
  private static final int MAX_BYTES = 1_024;

  private final Path file;
  private volatile WitnessLedger ledger;

  private WitnessFile(Path file, WitnessLedger ledger) {
    this.file = file;
    this.ledger = ledger;
  }

  /**
   * Reads the file in a node's directory; a node without one knows no witnesses.
   *
   * @throws IllegalStateException if it can't be read, or is damaged
   */
  public static WitnessFile open(Path nodeDirectory) {
    Path file = new NodeFolders(nodeDirectory).witnesses();
    if (Files.notExists(file)) {
      return new WitnessFile(file, WitnessLedger.EMPTY);
    }
    Matcher line = LINE.matcher(text(file));
    if (!line.matches()) {
      throw new IllegalStateException(
          ("%s is corrupt: it records the witnesses of the release log. Delete it to trust those"
                  + " that the fleet names now")
              .formatted(file));
    }
    WitnessSet set =
        new WitnessSet(
            Long.parseLong(line.group(1)), Long.parseLong(line.group(2)), ids(line.group(3)));
    return new WitnessFile(file, new WitnessLedger(set, ids(line.group(4))));
  }

  private static List<NodeId> ids(String text) {
    return text.isEmpty() ? List.of() : Stream.of(text.split(",", -1)).map(NodeId::new).toList();
  }

  private static String text(Path file) {
    try {
      return Files.size(file) > MAX_BYTES ? "" : new String(Files.readAllBytes(file), US_ASCII);
    } catch (IOException e) {
      throw new IllegalStateException("%s can't be read: %s".formatted(file, e), e);
    }
  }

  @Override
  public WitnessLedger ledger() {
    return ledger;
  }

  @Override
  public void keep(WitnessLedger next) throws IOException {
    WitnessSet set = next.set();
    String line =
        "mycelium-witnesses 1 %s %s [%s] [%s]\n"
            .formatted(
                set.appointment(),
                set.serial(),
                WitnessSet.text(set.nodes()),
                WitnessSet.text(next.signed()));
    DurableFile.replace(file, line.getBytes(US_ASCII));
    ledger = next;
  }
}
