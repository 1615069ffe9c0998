package io.nokv.fsmeta.api;

/**
 * A directory with everything below it, at one version.
 *
 * @param version 0 for the latest
 */
public record TreeRef(String mount, long directory, long version) {}
