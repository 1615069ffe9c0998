package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of a journal. Its changes up to {@code frontier} are finished, except those in {@code open}. For the others, a {@link ClaimRecord} says so.
 *
 * @param id random and positive; in the keys of its claims
 * @param open ascending
 * @param path the followed path, relative to {@code directory}; empty if the consumer follows that directory itself
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ConsumerRecord(long id, long directory, long afterVersion, boolean audit, long frontier,
        List<Long> open, byte[] path, ConsumerOptions options, SetAside setAside) {
    /** The version of a row with a path, options or set-aside changes. */
    private static final int WITH_OPTIONS = ValueHeader.FIRST_INCOMPATIBLE;

    /**
     * The totals of the changes that are set aside and not requeued.
     *
     * @param hasRequeued whether a change has ever been requeued. Other consumers need not read the rows of requeued changes
     */
    public record SetAside(long changes, long bytes, boolean hasRequeued) {
        public static final SetAside NONE = new SetAside(0, 0, false);
    }

    public ConsumerRecord withProgress(long newFrontier, List<Long> newOpen) {
        return new ConsumerRecord(id, directory, afterVersion, audit, newFrontier, newOpen, path, options, setAside);
    }

    public ConsumerRecord with(ConsumerOptions other) {
        return new ConsumerRecord(id, directory, afterVersion, audit, frontier, open, path, other, setAside);
    }

    public ConsumerRecord with(SetAside other) {
        return new ConsumerRecord(id, directory, afterVersion, audit, frontier, open, path, options, other);
    }

    /** Returns whether the consumer receives a change. */
    public boolean matches(JournalEntry change) {
        if (change.version() <= afterVersion) {
            return false;
        }
        if (!change.kind().isOfFiles()) {
            return audit || change.kind() == JournalEntry.Kind.GAP;
        }
        if (path.length > 0) {
            return isOnPath(change, change.place()) || isOnPath(change, change.oldPlace());
        }
        return directory == Namespace.ROOT_INODE || change.inode() == directory || isBelow(change.place())
                || isBelow(change.oldPlace());
    }

    private boolean isBelow(JournalEntry.@Nullable Place place) {
        return place != null && place.directories().contains(directory);
    }

    /** Returns whether a place is at or below the followed path, or is a directory above it that takes the path along. */
    private boolean isOnPath(JournalEntry change, JournalEntry.@Nullable Place place) {
        int depth = place == null ? -1 : place.directories().indexOf(directory);
        if (place == null || depth < 0) {
            return false;
        }
        byte[] whole = place.path();
        if (whole == null) {
            // The path was too long to record, so the change may be on it.
            return true;
        }
        int start = 0;
        for (int slashes = 0; slashes <= depth; start++) {
            slashes += whole[start] == '/' ? 1 : 0;
        }
        int shared = Math.min(path.length, whole.length - start);
        if (!Arrays.equals(path, 0, shared, whole, start, start + shared)) {
            return false;
        }
        if (shared == path.length) {
            return start + shared == whole.length || whole[start + shared] == '/';
        }
        return path[shared] == '/' && Inodes.mayBeDirectory(change.inode())
                && (change.kind() == JournalEntry.Kind.RENAME || change.kind() == JournalEntry.Kind.DELETE);
    }

    /** Returns whether this record alone shows that a change is finished or set aside. */
    public boolean hasPassed(long change) {
        return change <= frontier && Collections.binarySearch(open, change) < 0;
    }

    /** Returns an id below which all changes are finished or set aside. */
    public long lowestUnfinished() {
        return open.isEmpty() ? frontier + 1 : open.getFirst();
    }

    public byte[] encode() {
        boolean isPlain = path.length == 0 && options.equals(ConsumerOptions.NONE) && setAside.equals(SetAside.NONE);
        ByteWriter out = ValueHeader.write(RowKind.JOURNAL, isPlain ? ValueHeader.VERSION : WITH_OPTIONS).u64(id)
                .varint(directory).varint(afterVersion).u8(audit ? 1 : 0).varint(frontier).varint(open.size());
        open.forEach(change -> out.varint(frontier - change));
        if (!isPlain) {
            out.bytes(path).varint(options.maxAttempts()).varint(options.retryDelayMillis())
                    .varint(options.quietMillis()).varint(setAside.changes).varint(setAside.bytes)
                    .u8(setAside.hasRequeued ? 1 : 0);
        }
        return out.finish();
    }

    public static ConsumerRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOURNAL, WITH_OPTIONS);
        long id = in.u64();
        long directory = in.varint();
        long afterVersion = in.varint();
        boolean audit = in.u8() != 0;
        long frontier = in.varint();
        List<Long> open = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            open.add(frontier - in.varint());
        }
        if (version != WITH_OPTIONS) {
            ValueHeader.end(in, version);
            return new ConsumerRecord(id, directory, afterVersion, audit, frontier, open, Bytes.EMPTY,
                    ConsumerOptions.NONE, SetAside.NONE);
        }
        ConsumerRecord consumer = new ConsumerRecord(id, directory, afterVersion, audit, frontier, open, in.bytes(),
                new ConsumerOptions(in.varint(ConsumerOptions.MAX_ATTEMPTS), in.varint(), in.varint()),
                new SetAside(in.varint(), in.varint(), in.u8() != 0));
        in.end();
        return consumer;
    }
}
