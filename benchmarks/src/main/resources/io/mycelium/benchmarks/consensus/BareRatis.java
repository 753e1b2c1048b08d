import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.TimeDuration;

/**
 * One Ratis member with an empty state machine, run from source with the component's libraries. For
 * each line "WRITERS BYTES SECONDS" on its input it writes to the group and prints the rate.
 * Arguments: the folder with keys.p12, its own port, and the ports of all members.
 */
public class BareRatis {
  public static void main(String[] args) throws Exception {
    List<RaftPeer> peers = new ArrayList<>();
    for (String port : args[2].split(",")) {
      peers.add(RaftPeer.newBuilder().setId(port).setAddress("127.0.0.1:" + port).build());
    }
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(0, 1)), peers);
    RaftProperties properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(args[1]));
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(args[0], args[1])));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND.multiply(2));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(3));
    Parameters tls = tls(new File(args[0], "keys.p12"));
    RaftServer.newBuilder()
        .setServerId(RaftPeerId.valueOf(args[1]))
        .setGroup(group)
        .setStateMachine(new BaseStateMachine())
        .setProperties(properties)
        .setParameters(tls)
        .build()
        .start();
    RaftClient client =
        RaftClient.newBuilder()
            .setRaftGroup(group)
            .setProperties(properties)
            .setParameters(tls)
            .setRetryPolicy(
                RetryPolicies.retryUpToMaximumCountWithFixedSleep(60, TimeDuration.ONE_SECOND))
            .build();
    try {
      var input = new BufferedReader(new InputStreamReader(System.in));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] load = line.split(" ");
        Message value = Message.valueOf("x".repeat(Integer.parseInt(load[1])));
        System.out.println(rate(client, Integer.parseInt(load[0]), value, Long.parseLong(load[2])));
      }
    } catch (Exception e) {
      e.printStackTrace();
    }
    Runtime.getRuntime().halt(0);
  }

  static double rate(RaftClient client, int writers, Message value, long seconds) throws Exception {
    client.io().send(value);
    long begun = System.nanoTime();
    long total = 0;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> counts = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        counts.add(
            threads.submit(
                () -> {
                  long count = 0;
                  while (System.nanoTime() - begun < seconds * 1_000_000_000) {
                    count += client.io().send(value).isSuccess() ? 1 : 0;
                  }
                  return count;
                }));
      }
      for (Future<Long> count : counts) {
        total += count.get();
      }
    }
    return total * 1e9 / (System.nanoTime() - begun);
  }

  static Parameters tls(File file) throws Exception {
    char[] password = "benchmark".toCharArray();
    KeyStore store = KeyStore.getInstance(file, password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    Parameters parameters = new Parameters();
    GrpcConfigKeys.TLS.setConf(
        parameters,
        GrpcTlsConfig.newBuilder()
            .setKeyManager(keys.getKeyManagers()[0])
            .setTrustManager(trust.getTrustManagers()[0])
            .setMutualTls(true)
            .setSslProvider(SslProvider.JDK)
            .build());
    return parameters;
  }
}
