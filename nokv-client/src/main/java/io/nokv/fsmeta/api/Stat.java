package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry with the requested parts, all read at one version.
 *
 * @param xattrs by name; empty unless requested
 * @param content null unless it is requested and the entry is a regular file
 * @param version the read version, at which further reads see the same state
 */
public record Stat(Entry entry, List<Xattr> xattrs, @Nullable ContentPage content, long version) {
    /** The number of extents that come with the content. */
    public static final int EXTENTS = 1_000;

    /** A part that is returned only on request. */
    public enum Part {
        XATTRS, CONTENT
    }

    /** Creates a result without further parts. */
    public Stat(Entry entry, long version) {
        this(entry, List.of(), null, version);
    }
}
