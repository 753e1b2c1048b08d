package io.mycelium.node.worker;

import io.mycelium.fleet.operator.OperatorWords;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Describes a failed connection to a gateway for the operator. */
final class DialFailures {
  private DialFailures() {}

  static String explain(IOException failure) {
    String remedy =
        switch (failure) {
          case ConnectException _, NoRouteToHostException _, SocketTimeoutException _ ->
              "is the member running, and its port open to this machine? If it has moved, run 'mycelium join NEW-URL' here";
          case UnknownHostException _ -> "the name can't be resolved";
          case SSLException _
              when hasCause(failure, CertPathValidatorException.class)
                  || hasCause(failure, CertificateException.class) ->
              "check this machine's clock, and that no proxy ends TLS";
          case SSLException _, EOFException _ ->
              "the member may be starting; its log has the cause. If it was restored from a backup with an earlier authority, it needs 'mycelium keys replace authority --include'";
          default -> "";
        };
    return OperatorWords.reason(failure) + (remedy.isEmpty() ? "" : " (" + remedy + ")");
  }

  private static boolean hasCause(Throwable failure, Class<?> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(type::isInstance);
  }
}
