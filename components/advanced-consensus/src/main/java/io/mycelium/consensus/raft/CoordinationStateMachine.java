package io.mycelium.consensus.raft;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle.State;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;

/** Connects {@link CoordinationState} to the log and the snapshots of Ratis. */
final class CoordinationStateMachine extends BaseStateMachine {
  private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
  private CoordinationState state = new CoordinationState();

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    snapshots.init(storage);
    reinitialize();
  }

  @Override
  public void pause() {
    if (getLifeCycle().compareAndTransition(State.RUNNING, State.PAUSING)) {
      getLifeCycle().transition(State.PAUSED);
    }
  }

  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(this::loadSnapshot, IOException.class);
  }

  private synchronized void loadSnapshot() throws IOException {
    SingleFileSnapshotInfo snapshot = snapshots.loadLatestSnapshot();
    if (snapshot == null) {
      return;
    }
    state = readSnapshot(snapshot.getFile().getPath());
    setLastAppliedTermIndex(snapshot.getTermIndex());
  }

  static CoordinationState readSnapshot(Path file) throws IOException {
    // A crash may have come between the snapshot and its digest.
    if (MD5FileUtil.readStoredMd5ForFile(file.toFile()) != null) {
      MD5FileUtil.verifySavedMD5(file.toFile(), MD5FileUtil.computeMd5ForFile(file.toFile()));
    }
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      return CoordinationState.read(in);
    }
  }

  /** Runs on the leader, and puts its time in front of the command. */
  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    // A command that the members could not apply must not reach the log.
    Command command =
        Command.read(new DataInputStream(request.getMessage().getContent().newInput()));
    ByteString.Output entry = ByteString.newOutput();
    var out = new DataOutputStream(entry);
    out.writeLong(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    command.write(out);
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setLogData(entry.toByteString())
        .build();
  }

  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    try {
      Outcome outcome = apply(entry, state);
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      ByteString.Output reply = ByteString.newOutput();
      outcome.write(new DataOutputStream(reply));
      return CompletableFuture.completedFuture(Message.valueOf(reply.toByteString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Outcome apply(LogEntryProto entry, CoordinationState state) throws IOException {
    var in = new DataInputStream(entry.getStateMachineLogEntry().getLogData().newInput());
    long acceptedMs = in.readLong();
    return state.apply(Command.read(in), entry.getTerm(), acceptedMs);
  }

  @Override
  public synchronized long takeSnapshot() throws IOException {
    TermIndex applied = getLastAppliedTermIndex();
    FileInfo file = save(state, snapshots.getSnapshotFile(applied.getTerm(), applied.getIndex()));
    snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(file, applied));
    return applied.getIndex();
  }

  /** Writes a state as the first snapshot of a new group, into that group's directory. */
  static void seed(CoordinationState state, Path groupDirectory, long tokenFloor)
      throws IOException {
    state.beginGroup(tokenFloor);
    // Ratis deletes the snapshots of a directory that it finds unformatted.
    try (RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(Files.createDirectories(groupDirectory).toFile())
            .setOption(RaftStorage.StartupOption.FORMAT)
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .build()) {
      storage.initialize();
      File folder = storage.getStorageDir().getStateMachineDir();
      var _ = save(state, new File(folder, SimpleStateMachineStorage.getSnapshotFileName(1, 1)));
    }
  }

  private static FileInfo save(CoordinationState state, File file) throws IOException {
    var target = new AtomicFileOutputStream(file);
    try {
      var out = new DataOutputStream(new BufferedOutputStream(target));
      state.write(out);
      out.flush();
    } catch (IOException e) {
      target.abort();
      throw e;
    }
    target.close();
    return new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
  }

  /** The state, for use after the server has closed. */
  synchronized CoordinationState state() {
    return state;
  }

  Position position() {
    TermIndex applied = getLastAppliedTermIndex();
    return applied == null
        ? Position.NONE
        : Position.of(true, applied.getTerm(), applied.getIndex());
  }

  synchronized boolean hasLocks() {
    return state.hasLocks();
  }

  @Override
  public SimpleStateMachineStorage getStateMachineStorage() {
    return snapshots;
  }
}
