package io.nokv.fsmeta.api;

import java.util.List;

/**
 * An entry with the requested parts, all read at one version.
 *
 * @param xattrs by name; empty unless requested
 * @param version the read version, at which further reads see the same state
 */
public record Stat(Entry entry, List<Xattr> xattrs, long version) {
    /** A part that is returned only on request. */
    public enum Part {
        XATTRS
    }

    /** Creates a result without further parts. */
    public Stat(Entry entry, long version) {
        this(entry, List.of(), version);
    }
}
