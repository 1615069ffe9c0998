package io.nokv.fsmeta.api;

/** An extent and its file, as a scan of a mount returns it. */
public record FileExtent(long inode, Extent extent) {}
