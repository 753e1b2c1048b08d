package io.mycelium.audit.attest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.proof.FleetTrust;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/** Writes and reads a {@link Provenance} as an in-toto statement with SLSA provenance v1. */
final class SlsaStatement {
  private static final String TYPE = "https://in-toto.io/Statement/v1";
  private static final String WHOLE = "https://slsa.dev/provenance/v1";

  /** Other tools ignore extension fields, so only another type makes them refuse a gap. */
  private static final String INCOMPLETE = "urn:mycelium:incomplete-provenance:v1";

  private static final String BUILD_TYPE = "urn:mycelium:history:v1";
  private static final String HISTORY = "mycelium_history";
  private static final String SIGNED_ON = "mycelium_signedOn";

  private SlsaStatement() {}

  static ObjectNode write(Provenance history, FleetTrust trust, Instant now) {
    ObjectNode statement = Json.MAPPER.createObjectNode().put("_type", TYPE);
    ArrayNode subjects = statement.putArray("subject");
    history.subjects().forEach(file -> describe(subjects, file.name(), "sha256", file.digest()));
    statement.put("predicateType", history.allGaps().isEmpty() ? WHOLE : INCOMPLETE);
    ObjectNode predicate = statement.putObject("predicate");
    predicate.set("buildDefinition", definition(history));
    ObjectNode run = predicate.putObject("runDetails");
    run.putObject("builder").put("id", builder(trust));
    List<Provenance.Step> steps = history.steps();
    Instant started =
        Collections.min(steps.stream().map(step -> step.execution().started()).toList());
    run.putObject("metadata")
        .put("invocationId", steps.getLast().events().getLast().digest())
        .put("startedOn", started.toString())
        .put("finishedOn", steps.getLast().execution().ended().toString());
    predicate.put(SIGNED_ON, now.toString());
    predicate.set(HISTORY, Json.MAPPER.<ObjectNode>valueToTree(history).without("subjects"));
    return statement;
  }

  private static ObjectNode definition(Provenance history) {
    ObjectNode build = Json.MAPPER.createObjectNode().put("buildType", BUILD_TYPE);
    ArrayNode steps = build.putObject("externalParameters").putArray("steps");
    for (Provenance.Step step : history.steps()) {
      ObjectNode asked = steps.addObject().put("id", step.id());
      asked.put("operation", step.execution().operation());
      step.execution().releases().stream().limit(1).forEach(own -> asked.put("release", own));
      Provenance.Arguments given = step.arguments();
      if (given != null && given.base64() != null) {
        asked
            .putObject("arguments")
            .put("base64", Base64.getEncoder().encodeToString(given.base64()));
      } else if (given != null) {
        asked.putObject("arguments").put("text", given.text());
      }
    }
    ArrayNode used = build.putArray("resolvedDependencies");
    history.given().forEach(file -> describe(used, file.name(), "sha256", file.digest()));
    for (Provenance.Bundle bundle : history.bundles()) {
      describe(used, bundle.release(), "myceliumBundleRoot", bundle.root());
      if (!bundle.image().isEmpty()) {
        describe(used, bundle.image(), "sha256", bundle.imageDigest());
      }
    }
    return build;
  }

  private static void describe(ArrayNode resources, String name, String algorithm, String digest) {
    resources.addObject().put("name", name).putObject("digest").put(algorithm, digest);
  }

  private static String builder(FleetTrust trust) {
    return "urn:mycelium:fleet:" + trust.root().id().hex();
  }

  /** Reads a statement whose signature is valid; refuses one of another type or builder. */
  static Provenance read(JsonNode statement, FleetTrust trust) {
    String type = statement.path("predicateType").asText();
    JsonNode predicate = statement.path("predicate");
    if (!statement.path("_type").asText().equals(TYPE)
        || !List.of(WHOLE, INCOMPLETE).contains(type)
        || !predicate.at("/buildDefinition/buildType").asText().equals(BUILD_TYPE)
        || !(predicate.path(HISTORY) instanceof ObjectNode history)) {
      throw new IllegalArgumentException(
          "its statement is no %s; use a newer Mycelium".formatted(BUILD_TYPE));
    }
    if (!predicate.at("/runDetails/builder/id").asText().equals(builder(trust))) {
      throw new IllegalArgumentException("its statement and its certificates name different roots");
    }
    ArrayNode subjects = history.putArray("subjects");
    for (JsonNode file : statement.path("subject")) {
      subjects
          .addObject()
          .put("name", file.path("name").asText())
          .put("digest", file.at("/digest/sha256").asText());
    }
    Provenance read = Records.read(history, Provenance.class);
    if (read.steps().isEmpty()
        || read.steps().stream().anyMatch(step -> step.execution() == null)
        || (type.equals(INCOMPLETE) && read.allGaps().isEmpty())) {
      throw new IllegalArgumentException("its statement lacks a part of the history");
    }
    if (!definition(read).equals(predicate.path("buildDefinition"))) {
      throw new IllegalArgumentException("its buildDefinition differs from its history");
    }
    return read;
  }

  static Instant signedOn(JsonNode statement) {
    return Instant.parse(statement.path("predicate").path(SIGNED_ON).asText());
  }
}
