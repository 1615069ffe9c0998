package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.content.StoredContent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The changes that give a file the content that a file had at another version. The copy shares the blobs. A file with many extents takes one
 * {@linkplain #start first change} and then a step for each {@linkplain #ranges range}, which may be in other transactions.
 *
 * @param mtimeNs of the source
 */
public record ContentCopy(String mount, StoredContent source, long size, long mtimeNs) {
    /** The offsets from {@code from} to {@code to}. The last range of a file ends at {@link Long#MAX_VALUE}. */
    public record Range(long from, long to) {}

    public ContentCopy(String mount, StoredContent source, Attributes attributes) {
        this(mount, source, attributes.size(), attributes.mtimeNs());
    }

    /** Divides a file into ranges of at most {@code extents}. Returns none if {@link #start} copies everything. */
    public static List<Range> ranges(StoredContent source, int extents) {
        List<Range> ranges = new ArrayList<>();
        if (source.record().isPaged()) {
            long from = 0;
            int count = 0;
            for (Iterator<Extent> all = source.iterator(0, Long.MAX_VALUE); all.hasNext(); count++) {
                long offset = all.next().offset();
                if (count == extents) {
                    ranges.add(new Range(from, offset));
                    from = offset;
                    count = 0;
                }
            }
            ranges.add(new Range(from, Long.MAX_VALUE));
        }
        return ranges;
    }

    /** Returns the first change for a file that has the source's size, or none if it needs none. */
    public List<Mutation> start(StoredContent target) {
        boolean done = source.record().isPaged()
                ? target.record().kind() == Content.Kind.EXTENTS
                : source.isSameAs(target);
        String checksum = target.record().checksum();
        if (done && !checksum.isEmpty() && !checksum.equals(source.record().checksum())) {
            // A range would otherwise count as the overwrite of an upload, and remove the headers that were just restored.
            return List.of(change(target, new ContentChange.SetChecksum("")));
        }
        Content content = source.record().toContent(size, source.record().extents());
        return done
                ? List.of()
                : List.of(change(target,
                        new ContentChange.Replace(source.record().isPaged() ? content.withChecksum("") : content)));
    }

    /** Returns the changes for one range, which are none if it is the same already. The last range also sets the checksum. */
    public List<Mutation> copy(Range range, StoredContent target) {
        List<Mutation> changes = new ArrayList<>();
        if (target.record().kind() != Content.Kind.EXTENTS) {
            // A concurrent writer has replaced the content. The next pass of the restore starts again.
            return changes;
        }
        List<Extent> wanted = source.extents(range.from, range.to, Content.MAX_EXTENTS);
        if (!StoredContent.referToSameBytes(wanted.iterator(), target.iterator(range.from, range.to))) {
            if (target.iterator(range.from, range.to).hasNext()) {
                changes.add(change(target, new ContentChange.Punch(range.from, range.to - range.from)));
            }
            if (!wanted.isEmpty()) {
                changes.add(change(target, new ContentChange.Write(wanted)));
            }
        }
        String checksum = source.record().checksum();
        if (range.to == Long.MAX_VALUE && !checksum.equals(changes.isEmpty() ? target.record().checksum() : "")) {
            changes.add(change(target, new ContentChange.SetChecksum(checksum)));
        }
        return changes;
    }

    private Mutation change(StoredContent target, ContentChange change) {
        return new Mutation.WriteContent(mount, target.inode(), change, mtimeNs);
    }
}
