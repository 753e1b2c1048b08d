package io.mycelium.cluster;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import scala.Option;

/** Gives {@link MutualTls} to Pekko's remoting, whose classes a worker's archive lacks. */
record ArteryTls(MutualTls tls) implements SSLEngineProvider {
  SSLEngineProviderSetup setup() {
    return SSLEngineProviderSetup.create(system -> this);
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return tls.createServerSSLEngine(hostname, port);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return tls.createClientSSLEngine(hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return tls.verifyClientSession(hostname, session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return tls.verifyServerSession(hostname, session);
  }
}
