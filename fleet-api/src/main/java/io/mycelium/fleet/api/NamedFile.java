package io.mycelium.fleet.api;

/** An input or output of a task: a name for content that the fleet stores. */
public record NamedFile(
    @Field(required = true, value = "A relative path whose parts are separated by /") String name,
    @Field(required = true) long sizeBytes,
    @Field(required = true, value = "The SHA-256 in lower-case hexadecimal digits") String digest)
    implements ApiRecord {}
