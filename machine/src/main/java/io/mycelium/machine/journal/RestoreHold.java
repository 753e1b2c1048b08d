package io.mycelium.machine.journal;

import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.persistence.SharedRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hold of a journal that has lost events. Its schedules, webhooks, workers and tokens may have
 * been removed by those events, or may still be in use in the original fleet, so they wait until
 * the owner of a fleet directory ends the hold. It is a shared record, and so binds all members.
 * Calls block.
 *
 * <p>Older versions don't know that record. {@link JournalMove#followHold} keeps them off a held
 * database, and {@link FleetDirectory#markHeld} off a held embedded journal.
 */
public record RestoreHold(SharedRecords records) {
  /** The command that ends a hold. */
  public static final String COMMAND = "mycelium journal end-hold";

  /** The clause with which a command says that it has left the fleet held. */
  public static final String NOTICE =
      "; schedules, webhooks, workers and tokens wait until you run '%s'".formatted(COMMAND);

  static final String KIND = "restore";

  private static final String NAME = "hold";
  private static final String HELD = "held ";
  private static final int MAX_IDS = 100;
  private static final Pattern ID = Pattern.compile("\\p{XDigit}{8}-[\\p{XDigit}-]{27}");

  /** The folder of a fleet directory with an empty file for each hold that its nodes have seen. */
  private static final String SEEN = "restore.seen";

  /** Begins the hold, or renews it. */
  public void begin() {
    // The earlier ids let a machine recognize a store that has gone back to a hold it has missed.
    String latest = HELD + UUID.randomUUID();
    var _ =
        change(
            before ->
                Stream.concat(Stream.of(latest), new State(before).ids().stream())
                    .limit(MAX_IDS)
                    .collect(Collectors.joining(" ")));
  }

  /** Ends the hold; false if there was none. */
  public boolean end() {
    return change(before -> before.replace(HELD, "ended "));
  }

  public boolean isHeld() {
    return read().isHeld();
  }

  /** Reads the record. */
  public State read() {
    return new State(records.get(KIND, NAME));
  }

  /** The record at one moment: its state, and the ids of its holds, the newest first. */
  public record State(String text) {
    public boolean isHeld() {
      return text.startsWith(HELD);
    }

    private List<String> ids() {
      return ID.matcher(text).results().map(MatchResult::group).toList();
    }

    /** Records that a node of this machine runs on a journal that has had these holds. */
    public void markSeen(FleetDirectory machine) throws IOException {
      Path folder = machine.root().resolve(SEEN);
      for (String id : ids()) {
        if (Files.notExists(folder.resolve(id))) {
          PrivateFiles.createDirectories(folder);
          Files.write(folder.resolve(id), new byte[0]);
          DurableFile.force(folder);
          DurableFile.force(machine.root());
        }
      }
    }

    /** Whether the last hold is one that began after the machine's nodes last ran. */
    boolean isNewTo(FleetDirectory machine) {
      return !ids().isEmpty()
          && Files.notExists(machine.root().resolve(SEEN).resolve(ids().getFirst()));
    }
  }

  private boolean change(UnaryOperator<String> change) {
    while (true) {
      String before = records.get(KIND, NAME);
      String next = change.apply(before);
      if (next.equals(before) || records.swap(KIND, NAME, before, next)) {
        // Also without a change, so that a repeated command completes an interrupted one.
        JournalMove.followHold(records);
        return !next.equals(before);
      }
    }
  }

  /** The file by which nodes tell their machine's commands to use the machine's own token. */
  public static Path marker(FleetDirectory fleet) {
    return fleet.root().resolve("restore.held");
  }

  /** The answer to a token during the hold. */
  public static ApiException refusal() {
    return new ApiException(
        ApiError.FORBIDDEN,
        "the fleet was restored, and accepts no token until the owner of a member's fleet directory runs '%s'; before that, repeat the lost revocations there with --data DIR and without MYCELIUM_TOKEN"
            .formatted(COMMAND));
  }
}
