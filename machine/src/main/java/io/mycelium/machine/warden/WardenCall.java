package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.jspecify.annotations.Nullable;

/** The first line of a connection to a warden, which identifies the caller and its request. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = WardenCall.Order.class, name = "order"),
  @JsonSubTypes.Type(value = WardenCall.Report.class, name = "report"),
  @JsonSubTypes.Type(value = WardenCall.Hello.class, name = "hello")
})
sealed interface WardenCall {
  /** The secret of the state file; only readers of that file know it. */
  String secret();

  /**
   * An order of the command line; the answers are lines of progress and then the outcome.
   *
   * @param secret the secret of the state file
   * @param verb {@code stop}, {@code hold}, {@code release}, {@code kill}, {@code end}, {@code
   *     replace}, {@code passwords} or {@code backup}
   * @param argument the name of a node, the file of a backup, empty for {@code stop}
   */
  record Order(String secret, String verb, String argument) implements WardenCall {}

  /**
   * The report of a node's process that can't run, and so keeps no line.
   *
   * @param secret the secret of the state file
   * @param name the node
   * @param process the process
   * @param why the reason, for the operator
   */
  record Report(String secret, String name, ProcessMark process, ControlLine.Refused why)
      implements WardenCall {}

  /**
   * A node opens its line: the answer is a welcome that only this fleet's warden can give, and from
   * then on orders and reports go over the connection.
   *
   * <p>INVARIANT: only the process that holds the lock of the node's directory says hello.
   *
   * @param secret the secret of the state file
   * @param fleet the id of the node's fleet
   * @param name the node
   * @param process its process
   * @param nonce the text that the warden must sign
   * @param ready its report if it takes requests already
   */
  record Hello(
      String secret,
      String fleet,
      String name,
      ProcessMark process,
      String nonce,
      ControlLine.@Nullable Ready ready)
      implements WardenCall {}

  /**
   * A line of the warden's answer.
   *
   * @param kind the kind of answer
   * @param text for the operator, or the signature of a welcome
   */
  record Answer(Kind kind, String text) {
    /** The kinds of answers. */
    enum Kind {
      /** The order was carried out. */
      DONE,
      /** The order was refused, and nothing has changed. */
      REFUSED,
      /** The progress of a long operation. */
      PROGRESS,
      /** The node has its line. */
      WELCOME
    }
  }
}
