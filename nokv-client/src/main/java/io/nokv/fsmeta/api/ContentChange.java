package io.nokv.fsmeta.api;

import java.util.ArrayList;
import java.util.List;

/**
 * The change that {@link Mutation.WriteContent} makes. Lists of extents are sorted and disjoint. Changes of extents need a file whose kind is EXTENTS or
 * NONE. A change clears the checksum and sets the mtime, unless its description says otherwise.
 */
public sealed interface ContentChange {
    /** Returns the changes that replace a content, which may have more extents than one change takes. */
    static List<ContentChange> replacing(Content content) {
        List<Extent> extents = content.extents();
        List<ContentChange> changes = new ArrayList<>();
        for (int i = 0; i == 0 || i < extents.size(); i += Content.MAX_EXTENTS) {
            List<Extent> page = extents.subList(i, Math.min(extents.size(), i + Content.MAX_EXTENTS));
            changes.add(i == 0 ? new Replace(content.withExtents(page)) : new Write(page));
        }
        if (changes.size() > 1 && !content.checksum().isEmpty()) {
            changes.add(new SetChecksum(content.checksum()));
        }
        return changes;
    }

    /** Returns the extents that this change adds. */
    @SuppressWarnings("IfChainToSwitch") // Java 17 has no patterns in a switch.
    default List<Extent> added() {
        if (this instanceof Replace replace) {
            return replace.content.extents();
        } else if (this instanceof Write write) {
            return write.extents;
        } else if (this instanceof Append append) {
            return append.extents;
        }
        return this instanceof Compact compact ? compact.replacement : List.of();
    }

    /** Returns whether a reader of the file can see other bytes afterwards. */
    default boolean changesBytes() {
        return !(this instanceof Compact || this instanceof SetChecksum);
    }

    /** A replacement of the kind, size, references and checksum. */
    record Replace(Content content) implements ContentChange {}

    /** A write over the ranges of the extents. The file grows if it ends before them. */
    record Write(List<Extent> extents) implements ContentChange {}

    /** A write whose offsets count from the current size of the file. */
    record Append(List<Extent> extents) implements ContentChange {}

    /** A change of the size. It cuts extents and inline data. */
    record Truncate(long size) implements ContentChange {}

    /** A removal of the extents in a range, which then reads as zeros. The size stays. */
    record Punch(long offset, long length) implements ContentChange {}

    /**
     * A move of bytes to other blobs. It replaces the range from the first to the last of {@code expected}, and fails with CONTENT_CHANGED unless that range
     * still refers to the expected bytes. Size, times and checksum stay.
     */
    record Compact(List<Extent> expected, List<Extent> replacement) implements ContentChange {}

    /** A change of the checksum alone; an empty one removes it. The mtime stays. */
    record SetChecksum(String checksum) implements ContentChange {}
}
