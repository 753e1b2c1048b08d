package io.mycelium.actors.agent.file;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that answers other nodes' requests about files. Only {@link InlineFiles} travel in its
 * messages; all other bytes take the data plane.
 */
public final class FileEndpoint {
  private static final Logger LOG = LoggerFactory.getLogger(FileEndpoint.class);

  /** The requests; each is safe to repeat. */
  public sealed interface Command extends WireMessage {
    /** The recipient of the reply. */
    ActorRef<Reply> replyTo();

    /**
     * Asks which of these files the node has; {@code renew} counts them as stored now. With {@code
     * inline}, the reply has the contents of the first group of them.
     */
    record AskCopies(
        List<Digest> digests,
        boolean renew,
        @Added @Nullable Boolean inline,
        ActorRef<Reply> replyTo)
        implements Command {}

    /**
     * Asks for a page of the digests of a large file's chunks, {@code from} this byte on. With
     * {@code checksums}, those will do. With {@code verify}, a download of the file has failed, and
     * the node hashes its copy instead.
     */
    record AskChunks(
        StoredFile file,
        @Added @Nullable Integer from,
        @Added @Nullable Boolean checksums,
        @Added @Nullable Boolean verify,
        ActorRef<Reply> replyTo)
        implements Command {}

    /** Asks whether a file of this size, above 10 GiB, fits. */
    record AskRoom(long sizeBytes, ActorRef<Reply> replyTo) implements Command {}

    /**
     * Orders the node to download a file from its holders, and to keep it as they do. Given the
     * {@code contents} of a group, the node keeps those instead; given a {@code group}, it
     * downloads those. With {@code beginningOf}, the copy is a step of {@link EarlyCopies}.
     */
    record Take(
        FileCopy copy,
        List<NodeId> holders,
        @Added @Nullable List<byte[]> contents,
        @Added @Nullable List<StoredFile> group,
        @Added @Nullable StoredFile beginningOf,
        ActorRef<Reply> replyTo)
        implements Command {}

    /** Asks how many files the node has that no other reachable node has. */
    record AskLast(ActorRef<Reply> replyTo) implements Command {}
  }

  /** The replies. */
  public sealed interface Reply extends WireMessage {
    /**
     * The copies on the node's disk. To {@code Take}, none means that the download goes on.
     *
     * @param onWorkers the workers that probably have the large ones; null for none
     * @param unreadable those of the copies that the node could not read; null for none
     */
    record Copies(
        List<FileCopy> copies,
        @Added @Nullable List<byte[]> contents,
        @Added @Nullable List<WorkerCopies.Copy> onWorkers,
        @Added @Nullable List<Digest> unreadable)
        implements Reply {
      /** Without hints. */
      public Copies(List<FileCopy> copies, @Nullable List<byte[]> contents) {
        this(copies, contents, null, null);
      }
    }

    /** The digests, one after the other; none if the node lacks the file. */
    record Chunks(byte[] digests) implements Reply {}

    /** The number of last copies. */
    record Last(long files) implements Reply {}

    /** The file fits, or the node {@code holds} one of this size. */
    record Room(boolean holds) implements Reply {}

    /** The request has failed; {@code full} says that it was for lack of room. */
    record Failed(boolean full, String reason) implements Reply {
      static Failed of(FileStoreException failure) {
        return new Failed(
            failure.reason() == FileStoreException.Reason.NO_ROOM,
            String.valueOf(failure.getMessage()));
      }
    }
  }

  private FileEndpoint() {}

  /** The receptionist key of a node's endpoint. */
  public static ServiceKey<Command> keyOf(NodeId node) {
    return ServiceKey.create(Command.class, "files-" + node);
  }

  /** This node's endpoint; it answers on {@code blocking}. */
  public static Behavior<Command> create(
      NodeId self, FileFetcher fetcher, FileKeeper keeper, Executor blocking) {
    return Behaviors.setup(
        context -> {
          context
              .getSystem()
              .receptionist()
              .tell(Receptionist.register(keyOf(self), context.getSelf()));
          return Behaviors.receiveMessage(
              command -> {
                blocking.execute(() -> command.replyTo().tell(answer(command, fetcher, keeper)));
                return Behaviors.same();
              });
        });
  }

  private static Reply copies(Command.AskCopies ask, FileFolder folder, WorkerCopies workers) {
    List<FileCopy> copies = FilePeers.copies(folder, ask.digests(), ask.renew());
    if (!Objects.requireNonNullElse(ask.inline(), false)) {
      List<WorkerCopies.Copy> hints = ask.renew() ? List.of() : workers.of(ask.digests());
      return FilePeers.surveyed(folder, copies, hints);
    }
    return new Reply.Copies(
        copies,
        InlineFiles.groups(copies.stream().map(FileCopy::file).toList()).stream()
            .limit(1)
            .flatMap(List::stream)
            .flatMap(file -> InlineFiles.read(folder, file).stream())
            .toList());
  }

  private static Reply chunks(Command.AskChunks ask, FileFetcher fetcher) {
    StoredFile file = ask.file();
    if (Objects.requireNonNullElse(ask.verify(), false)) {
      if (fetcher.folder().has(file)) {
        var _ = FileJobs.await(fetcher.huge().verifySoon(file), FileFetcher.TAKE_WAIT);
      }
      return new Reply.Chunks(new byte[0]);
    }
    boolean digests = !Objects.requireNonNullElse(ask.checksums(), false);
    byte[] list = fetcher.folder().chunks(file, digests);
    if (list.length != FileChunks.digestsBytes(file) && fetcher.folder().has(file)) {
      list = fetcher.huge().buildChunks(file, digests);
    }
    return new Reply.Chunks(FileChunks.page(list, Objects.requireNonNullElse(ask.from(), 0)));
  }

  private static List<FileCopy> taken(Command.Take take, FileFetcher fetcher) {
    StoredFile whole = take.beginningOf();
    if (whole != null) {
      return fetcher.early().take(whole, take.copy().file(), take.holders())
          ? List.of(take.copy())
          : List.of();
    }
    List<byte[]> contents = take.contents();
    List<StoredFile> group = take.group();
    if (group != null && !group.isEmpty()) {
      return new FileGroups(fetcher.peers()).take(take.holders().getFirst(), group, take.copy());
    }
    return contents == null || contents.isEmpty()
        ? fetcher.take(take.copy(), take.holders()).stream().toList()
        : InlineFiles.store(fetcher.folder(), contents, take.copy()::withFile).stream()
            .map(take.copy()::withFile)
            .toList();
  }

  /** The reply to one request. Blocks. */
  public static Reply answer(Command command, FileFetcher fetcher, FileKeeper keeper) {
    FileFolder folder = fetcher.folder();
    try {
      return switch (command) {
        case Command.AskCopies ask -> copies(ask, folder, fetcher.workers());
        case Command.AskChunks ask -> chunks(ask, fetcher);
        case Command.AskRoom ask -> fetcher.huge().room(ask.sizeBytes());
        case Command.Take take -> new Reply.Copies(taken(take, fetcher), null);
        case Command.AskLast _ -> new Reply.Last(keeper.lastCopies());
      };
    } catch (FileStoreException e) {
      LOG.debug("{} failed", command, e);
      return Reply.Failed.of(e);
    }
  }
}
