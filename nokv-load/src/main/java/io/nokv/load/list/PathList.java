package io.nokv.load.list;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.input.InputException;
import io.nokv.load.labels.MovedLabels;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A list of paths of any size. Add entries in any order, call {@link #check}, and then read them in tree order. */
public final class PathList implements TreeSource, AutoCloseable {
    /** The default size of the sort buffer. A list with inode numbers uses two. */
    public static final int SORT_BYTES = 32 << 20;

    private static final int MAX_MOUNTS = 1 << 16;

    private final ExternalSorter byPath;
    private final HardLinks links;
    private final Consumer<Rejection> rejects;
    private final ByteWriter buffer = new ByteWriter();
    private final CRC32C checksum = new CRC32C();
    private final Map<String, Integer> mounts = new LinkedHashMap<>();
    private final List<String> sources = new ArrayList<>();
    private final Set<XattrName> attributeColumns = new HashSet<>();
    private final Set<String> notices = new LinkedHashSet<>();
    private final ListGaps gaps = new ListGaps();
    private final TemporarySpace scratch;
    private volatile @Nullable MovedLabels labels;
    private volatile @Nullable SuccessorCheck successors;
    private boolean hasAllXattrs;
    private boolean hasObjectKeys;
    private boolean hasUnreadRows;
    private final LongAdder rejectedRows = new LongAdder();
    private long size;
    private @Nullable TreeCursor cursor;
    private @Nullable PathEntry pending;

    /** @param rejects receives each row that cannot be loaded; it may throw to end the work */
    public PathList(TemporarySpace scratch, int sortBytes, Consumer<Rejection> rejects) {
        this.byPath = new ExternalSorter(scratch, sortBytes);
        this.links = new HardLinks(new ExternalSorter(scratch, sortBytes), this::sort, this::place);
        this.rejects = rejects;
        this.scratch = scratch;
    }

    /** Registers an input file and returns its index. The label precedes a line number in messages. */
    int addSource(String label) {
        sources.add(label);
        return sources.size() - 1;
    }

    /** Adds an entry whose path a tree can hold. */
    public void add(String mount, PathEntry entry) {
        add(mount, entry, EntryParser.NO_DEVICE);
    }

    void add(String mount, PathEntry entry, byte[] device) {
        entry.mount = mounts.computeIfAbsent(mount, _ -> mounts.size());
        if (entry.mount >= MAX_MOUNTS) {
            throw new InputException(place(entry) + ": the list has more than " + MAX_MOUNTS + " mounts");
        }
        size++;
        links.add(entry, device);
    }

    private void sort(PathEntry entry) {
        buffer.reset();
        EntryCodec.encodeKey(entry, buffer);
        int keyLength = buffer.size();
        EntryCodec.encodeFields(entry, buffer);
        checksum.update(buffer.array(), 0, buffer.size());
        byPath.add(buffer.array(), keyLength, buffer.size());
    }

    /** Reports a row that is left out. */
    public void reject(Rejection rejection) {
        hasUnreadRows |= rejection.kind() == Rejection.Kind.MALFORMED
                || rejection.kind() == Rejection.Kind.INVALID_VALUE;
        rejectedRows.increment();
        rejects.accept(rejection);
    }

    /** Reports an entry that contradicts another one, or the namespace. */
    public void reject(PathEntry entry, String cause) {
        reject(new Rejection(Rejection.Kind.CONFLICT, place(entry), entry.shownPath(), cause));
    }

    /** Ends the input, and reports the entries that contradict each other. */
    public void check() {
        links.finish();
        TreeCursor checked = new TreeCursor(byPath.cursor(), this::place, this::reject);
        size = 0;
        for (PathEntry entry = checked.next(); entry != null; entry = checked.next()) {
            gaps.visit(entry);
            size++;
        }
        gaps.finish();
        if (checked.repeatedRows > 0) {
            notices.add("skipped rows that repeat an earlier row: " + checked.repeatedRows);
        }
        PathEntry first = checked.firstInferredDirectory;
        if (first != null) {
            notices.add("paths without a type that were loaded as directories because they contain other paths: "
                    + checked.inferredDirectories + ", the first is \"" + first.shownPath() + "\"");
        }
        cursor = new TreeCursor(byPath.cursor(), this::place, (_, _) -> {});
        pending = cursor.next();
    }

    /** Passes the entries of a mount to {@code consumer}, depth first. Call it once for each of the {@link #mounts}, in their order. */
    public void read(String mount, Consumer<PathEntry> consumer) {
        int index = mounts.getOrDefault(mount, -1);
        while (cursor != null && pending != null && pending.mount == index) {
            consumer.accept(pending);
            pending = cursor.next();
        }
    }

    /** Passes the entries of a mount to {@code visitor} until it returns false. It reads the list from its start, independently of {@link #read}. */
    public void scan(String mount, Predicate<PathEntry> visitor) {
        int index = mounts.getOrDefault(mount, -1);
        TreeCursor entries = new TreeCursor(byPath.cursor(), this::place, (_, _) -> {});
        for (PathEntry entry = entries.next(); entry != null && entry.mount <= index; entry = entries.next()) {
            if (entry.mount == index && !visitor.test(entry)) {
                return;
            }
        }
    }

    /** Returns the file and line of an entry, or an empty string if it has none. */
    @Override
    public String place(PathEntry entry) {
        return entry.line == 0 ? "" : sources.get(entry.source) + entry.line;
    }

    public List<String> mounts() {
        return List.copyOf(mounts.keySet());
    }

    /** Returns the number of entries. */
    public long size() {
        return size;
    }

    /** Returns a text that identifies the contents, so that a repeated command recognizes its own unfinished work. */
    public String fingerprint() {
        return size + "-" + Long.toHexString(checksum.getValue());
    }

    /** Declares that the list has a column for an extended attribute. An entry without a value then does not have the attribute. */
    void addAttributeColumn(XattrName name) {
        attributeColumns.add(name);
    }

    @Override
    public Set<XattrName> managedXattrs() {
        return attributeColumns;
    }

    @Override
    public synchronized void conflict(PathEntry entry, String cause) {
        reject(entry, cause + "; pass --delete to replace it");
    }

    @Override
    public synchronized void blocked(PathEntry entry, String cause) {
        reject(entry, cause);
    }

    /** Keeps a stored location if the list gives only a checksum. The list then describes the object that is now at that location. */
    @Override
    public void adjustContent(PathEntry entry, Content stored) {
        if (stored.kind() == Content.Kind.LOCATION && entry.content != null
                && entry.content.kind() == Content.Kind.NONE && !entry.content.checksum().isEmpty()) {
            entry.content = Content.ofLocation(0, stored.location()).withChecksum(entry.content.checksum());
        }
    }

    /** A list without a final line break may have been cut at a point that leaves no evidence, so its deletions can be undone. */
    @Override
    public Deletion deletion() {
        return gaps.unterminated.isEmpty() ? Deletion.TRASH_DIRECTORIES : Deletion.TRASH_ALL;
    }

    /** Declares that the paths are the keys of an object store. */
    public void setHasObjectKeys() {
        hasObjectKeys = true;
    }

    @Override
    public boolean impliesDirectories() {
        return hasObjectKeys;
    }

    TemporarySpace scratch() {
        return scratch;
    }

    /** Makes the deletion of labelled entries wait, because they may have moved. Null ends that. */
    void keepLabels(@Nullable MovedLabels moved) {
        labels = moved;
    }

    @Override
    public Map<String, Entry> deletable(Map<String, Entry> absent) {
        MovedLabels moved = labels;
        return moved == null ? absent : moved.unlabelled(absent);
    }

    @Override
    public void beforeCommit() {
        MovedLabels moved = labels;
        if (moved != null) {
            moved.flush();
        }
    }

    void setSuccessorCheck(@Nullable SuccessorCheck check) {
        successors = check;
    }

    @Override
    public void checkSuccessor(PathEntry successor, Entry stored) {
        SuccessorCheck check = successors;
        if (check != null) {
            check.run(successor, stored);
        }
    }

    ListGaps gaps() {
        return gaps;
    }

    void setHasAllXattrs() {
        hasAllXattrs = true;
    }

    /** Returns whether the list has the column {@code xattrs}, which holds all extended attributes of an entry. */
    public boolean hasAllXattrs() {
        return hasAllXattrs;
    }

    long rejectedRows() {
        return rejectedRows.sum();
    }

    /** Returns whether a rejected row may name an entry that exists. The list then does not show what the source has lost. */
    public boolean hasUnreadRows() {
        // If no row was accepted, a wrong prefix is more likely than an empty source.
        return hasUnreadRows || (rejectedRows() > 0 && size == 0);
    }

    void addNotice(String notice) {
        notices.add(notice);
    }

    /** Returns messages about how the input was interpreted. */
    public List<String> notices() {
        return List.copyOf(notices);
    }

    @Override
    public void close() {
        try (byPath) {
            links.close();
        }
    }
}
