package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import java.util.List;

/** A line of JSON between a warden and its node; the first order is always {@code Run}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = ControlLine.Run.class, name = "run"),
  @JsonSubTypes.Type(value = ControlLine.Dead.class, name = "dead"),
  @JsonSubTypes.Type(value = ControlLine.Stop.class, name = "stop"),
  @JsonSubTypes.Type(value = ControlLine.Prepare.class, name = "prepare"),
  @JsonSubTypes.Type(value = ControlLine.Prepared.class, name = "prepared"),
  @JsonSubTypes.Type(value = ControlLine.Ready.class, name = "ready"),
  @JsonSubTypes.Type(value = ControlLine.Refused.class, name = "refused")
})
public sealed interface ControlLine {
  /**
   * Order: run this node. It comes over the standard input of the process.
   *
   * @param fleetDirectory the directory of the fleet
   * @param name the node's name
   * @param seeds where members to join listen; empty to found the cluster
   * @param journal the file that says where the embedded journal listens
   * @param httpPort where its API shall listen; 0 lets the system choose
   */
  record Run(
      String fleetDirectory, String name, List<MemberAddress> seeds, String journal, int httpPort)
      implements ControlLine {
    /** Copies the seeds. */
    public Run {
      seeds = List.copyOf(seeds);
    }
  }

  /**
   * Order: the process that listened at this address is proven gone. A node hears of it only when
   * the signature is that of its warden.
   *
   * @param node the id of the node that it ran
   * @param artery where it listened
   * @param pid its process
   * @param at when the warden saw that it was gone, as text
   * @param signature the warden's, over {@link #statement}
   */
  record Dead(String node, MemberAddress artery, long pid, String at, String signature)
      implements ControlLine {
    /** The text that the warden signs. */
    String statement(String fleet) {
      return statement(fleet, node, artery, pid, at);
    }

    static String statement(String fleet, String node, MemberAddress artery, long pid, String at) {
      return "mycelium/death/1\n%s\n%s\n%s\n%d\n%s".formatted(fleet, node, artery, pid, at);
    }
  }

  /** Order: leave the fleet and end. */
  record Stop() implements ControlLine {}

  /** The steps by which a node prepares a restart. */
  enum Step {
    /** Names the attempts that end with the JVM, and changes nothing. */
    LIST,
    /** Tells the tasks of supervised programs, and names those that do not confirm. */
    ANNOUNCE,
    /** Records that the stop is on purpose, and stops the Java components. The kill follows. */
    RECORD
  }

  /** Order: take this step, and answer with {@link Prepared}. */
  record Prepare(Step step) implements ControlLine {}

  /**
   * Report: the step is done.
   *
   * @param versions those of the fleet's nodes, as far as this one knows them
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Prepared(Step step, TaskNames tasks, List<String> versions) implements ControlLine {}

  /**
   * Report: the node takes requests.
   *
   * @param node its id
   * @param artery where other members reach it
   * @param dataPort where peers fetch chunks
   * @param httpPort where its API is
   */
  record Ready(String node, MemberAddress artery, int dataPort, int httpPort)
      implements ControlLine {}

  /**
   * Report: the node can't run.
   *
   * @param message why, for the operator
   * @param lasting whether another start can't help, so that the warden keeps the node stopped
   */
  record Refused(String message, boolean lasting) implements ControlLine {
    /** A refusal after which the warden tries again. */
    public Refused(String message) {
      this(message, false);
    }
  }

  /** The message as one line. */
  default String line() {
    return Json.write(this);
  }

  /** Reads a line; refuses a malformed one. */
  static ControlLine parse(String line) {
    try {
      return Json.MAPPER.readValue(line, ControlLine.class);
    } catch (JsonProcessingException e) {
      throw new WardenException("not a control line: " + e.getOriginalMessage(), e);
    }
  }
}
