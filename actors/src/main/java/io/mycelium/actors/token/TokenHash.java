package io.mycelium.actors.token;

/**
 * An API token without its text.
 *
 * @param role the name of the API's role
 * @param sha256 the hash of the text, in lower-case hexadecimal digits
 */
public record TokenHash(String name, String role, String sha256) {}
