package io.mycelium.consensus.raft;

import io.mycelium.api.Endpoints;
import io.mycelium.api.Identity;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The configuration of Ratis. Its default buffers would not fit the component's heap. */
final class RatisSettings {
  /** The largest entry of the log. */
  static final SizeInBytes MAX_ENTRY = SizeInBytes.ONE_MB;

  private RatisSettings() {}

  /** Mutual TLS that accepts only this component on the nodes of this fleet. */
  static Parameters tls(Identity.Tls tls) {
    Parameters parameters = new Parameters();
    GrpcConfigKeys.TLS.setConf(
        parameters,
        GrpcTlsConfig.newBuilder()
            .setKeyManager(tls.keyManager())
            .setTrustManager(tls.trustManager())
            .setMutualTls(true)
            .setSslProvider(SslProvider.JDK)
            .build());
    return parameters;
  }

  static RaftProperties server(Endpoints.Address bind, Path storage, long snapshotEntries) {
    RaftProperties p = new RaftProperties();
    GrpcConfigKeys.Server.setHost(p, bind.host());
    GrpcConfigKeys.Server.setPort(p, bind.port());
    RaftServerConfigKeys.setStorageDir(p, List.of(storage.toFile()));

    RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(1500));
    RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(3000));
    RaftServerConfigKeys.setSleepDeviationThreshold(p, millis(1000));
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, millis(3000));
    // CoordinationState recognizes repeated writes, also after a restart.
    RaftServerConfigKeys.RetryCache.setExpiryTime(p, millis(200));

    RaftServerConfigKeys.Write.setByteLimit(p, SizeInBytes.valueOf("8MB"));
    Log.setQueueByteLimit(p, SizeInBytes.valueOf("8MB"));
    Log.setSegmentSizeMax(p, SizeInBytes.valueOf("4MB"));
    Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf("8MB"));
    Log.setWriteBufferSize(p, SizeInBytes.valueOf("2MB"));
    Log.Appender.setBufferByteLimit(p, MAX_ENTRY);
    Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.ONE_MB);

    Snapshot.setAutoTriggerEnabled(p, true);
    Snapshot.setAutoTriggerThreshold(p, snapshotEntries);
    Snapshot.setRetentionFileNum(p, 2);
    // Otherwise one stopped member would keep the others from shortening their logs.
    Log.setPurgeUptoSnapshotIndex(p, true);
    Log.setPurgeGap(p, 1);
    return p;
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}
