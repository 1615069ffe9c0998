package io.nokv.fsmeta.api;

import java.util.List;

/**
 * A page of the blobs that a mount has not released. It can be empty although more pages follow.
 *
 * @param referenced the blobs that the store must contain
 * @param next the token of the next page; empty after the last one
 */
public record BlobPage(List<BlobId> referenced, List<BlobId> uploading, String next) {}
