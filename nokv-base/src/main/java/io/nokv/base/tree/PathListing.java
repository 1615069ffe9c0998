package io.nokv.base.tree;

import java.util.List;

/** A listing that a {@link PathOrderWalk} can read. It starts at the first name that is not below {@link PathBounds#from}. */
public interface PathListing<L extends PathListing<L>> extends Listing<L> {
    /** Returns the wanted paths, relative to the listed directory. */
    PathBounds bounds();

    /** Returns the name of the listed directory with a slash. It is not called for the root of a walk. */
    byte[] key();

    /** Compares the name of the current entry with {@code key}, by unsigned bytes. */
    int compareName(byte[] key);

    /** Returns the listings of the subdirectories with these names, in the same order. It omits pruned ones, and names that are no directory. */
    List<L> subdirectories(List<byte[]> names);
}
