package io.nokv.fsmeta.api;

/**
 * The content of a file with some of its extents.
 *
 * @param next the offset at which the next page starts; 0 if there are no further extents in the requested range
 * @param version the version that was read. Request further pages at this version
 */
public record ContentPage(Content content, long next, long version) {}
