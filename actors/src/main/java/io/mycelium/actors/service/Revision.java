package io.mycelium.actors.service;

import io.mycelium.api.Version;

/**
 * The template and version that a replica runs.
 *
 * @param template counts the rules that have changed the component or the work
 */
public record Revision(long template, Version version) {}
