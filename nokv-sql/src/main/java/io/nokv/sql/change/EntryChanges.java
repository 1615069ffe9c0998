package io.nokv.sql.change;

import com.google.common.collect.Iterables;
import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.ContentColumnReader;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.parse.Change;
import io.nokv.sql.scratch.RowSet;
import java.util.List;
import java.util.Locale;

/** Changes of names and attributes as mutations of one transaction. */
final class EntryChanges {
    private static final long MAX_OWNER = 0xFFFF_FFFFL;
    private static final int FILE_MODE = 0644;
    private static final int PRIVATE_FILE_MODE = 0600;
    static final int DIRECTORY_MODE = 0755;
    private static final int SYMLINK_MODE = 0777;
    private static final List<String> ATTRIBUTES = List.of("size", "mode", "uid", "gid", "atime", "mtime", "ctime",
            "atime_ns", "mtime_ns", "ctime_ns");

    private final Change change;
    private final ChangeRows rows;
    private final Portions portions;
    private final String defaultMount;
    private final Clock clock;
    private final ReturnedRows returned;
    private final ParentDirectories parents;
    private final ContentAssignments contents;
    private final FollowedRows followed;
    private final boolean byPath;
    /** Whether the statement sets an attribute other than mtime and ctime. */
    private final boolean setsInodeRow;
    private long count;
    private final RowSet tagged;

    EntryChanges(Change change, ChangeRows rows, NamespaceTxn txn, String defaultMount, Clock clock,
            ReturnedRows returned) {
        this.change = change;
        this.rows = rows;
        this.portions = new Portions(txn);
        this.defaultMount = defaultMount;
        this.clock = clock;
        this.returned = returned;
        this.tagged = new RowSet(rows.scratch());
        this.parents = new ParentDirectories(portions);
        this.contents = new ContentAssignments(rows);
        this.followed = rows.followedRows();
        this.byPath = change.table() == NamespaceTable.FILES;
        this.setsInodeRow = ATTRIBUTES.stream()
                .anyMatch(column -> rows.gives(column) && !column.startsWith("mtime") && !column.startsWith("ctime"));
    }

    /** Returns the number of changed rows. After a failure the caller rolls back. */
    long apply() {
        if (change.verb() == Change.Verb.DELETE && returned.areWanted()) {
            rows.forEach((row, number) -> returned.add(number, byPath
                    ? new Object[]{rows.known(row, "mount"), rows.known(row, "path")}
                    : new Object[]{rows.known(row, "mount"), rows.known(row, "parent"), rows.known(row, "name")}));
        }
        if (byPath) {
            returned.resolvePlacesWith(place -> new Object[]{place[0],
                    parents.pathOf((String) place[0], (Long) place[1], FileName.ofEscaped((String) place[2]))});
        }
        try (tagged) {
            portions.run(() -> {
                boolean mayReorder = rows.size() > 1 && !rows.areOfBatch();
                if (mayReorder && change.verb() == Change.Verb.DELETE) {
                    EntryOrder.childrenFirst(rows, this::apply);
                } else if (mayReorder && rows.gives("path")
                        && (change.verb() != Change.Verb.INSERT || rows.gives("type"))) {
                    EntryOrder.directoriesFirst(rows, change.verb() == Change.Verb.INSERT, this::apply);
                } else if (change.patchesXattrs()) {
                    patchXattrs();
                } else {
                    rows.forEach(this::apply);
                }
            });
        }
        return count;
    }

    private void patchXattrs() {
        XattrPatches patches = new XattrPatches(rows::view, portions);
        rows.forEach((row, number) -> {
            String mount = (String) rows.known(row, "mount");
            long inode = rows.knownLong(row, "inode");
            Jsonb patch = (Jsonb) rows.givenNotNull(row, "xattrs");
            count++;
            returned.addLater(number, () -> new Object[]{mount, rows.known(row, "parent"), rows.known(row, "name")});
            patches.add(mount, inode, tagged.add(new Object[]{mount, inode}) ? patch : null);
        });
        patches.flush();
    }

    private void apply(Object[] row, int number) {
        count++;
        switch (change.verb()) {
            case INSERT -> insert(row, number);
            case UPDATE -> update(row, number);
            case DELETE -> delete(row);
            case MERGE -> throw new IllegalArgumentException("a MERGE is applied action by action");
        }
    }

    /** Notes the place that a row has after the change. */
    private void changed(int number, String mount, long parent, FileName name) {
        returned.addLater(number, () -> new Object[]{mount, parent, name.escaped()});
    }

    private void insert(Object[] row, int number) {
        String mount = rows.givenMount(row, defaultMount);
        ParentDirectories.Target target = byPath
                ? parents.create(mount, (String) rows.required(row, "path"),
                        owner("uid", rows.given(row, "uid")),
                        owner("gid", rows.given(row, "gid")))
                : new ParentDirectories.Target(((Number) rows.required(row, "parent")).longValue(), name(row),
                        rows.given(row, "gid") == null);
        if (!byPath) {
            rows.paths().add(mount, List.of(target.parent()));
        }
        Mutation mutation;
        List<ContentChange> content = List.of();
        if (rows.given(row, "inode") instanceof Number inode) {
            requireNoAttributes(row);
            rows.paths().add(mount, List.of(inode.longValue()));
            mutation = new Mutation.Link(mount, inode.longValue(), target.parent(), target.name());
        } else {
            NewInode created = newInode(row);
            content = contents.ofInsert(row, created.type());
            mutation = target.creation(mount, created);
        }
        Object xattrs = rows.given(row, "xattrs");
        if (xattrs == null && content.isEmpty() && !change.skipsConflicts()) {
            portions.add(mutation);
        } else {
            MutationResult result = change.skipsConflicts()
                    ? portions.applyUnlessPresent(mutation)
                    : portions.applyNow(mutation);
            if (result == null) {
                count--;
                rows.skipped(number);
                return;
            }
            if (xattrs != null) {
                XattrObjects.differences(mount, result.entry().inode(), null, (Jsonb) xattrs).forEach(portions::add);
            }
            if (!content.isEmpty()) {
                fill(mount, result.entry().inode(), content, times(row));
            }
        }
        changed(number, mount, target.parent(), target.name());
    }

    /** Writes the content of a new file, and restores the times that the statement gives. */
    private void fill(String mount, long inode, List<ContentChange> content, NewInode.Times times) {
        content.forEach(each -> portions.add(new Mutation.WriteContent(mount, inode, each)));
        if (times != null) {
            portions.add(
                    new Mutation.SetAttr(mount, inode, null, null, null, null, null, times.mtimeNs(), times.ctimeNs()));
        }
    }

    private NewInode newInode(Object[] row) {
        byte[] target = rows.given(row, "target") instanceof String text ? NameEscapes.unescape(text) : null;
        FileType type = rows.given(row, "type") instanceof String text
                ? type(text)
                : target == null ? FileType.FILE : FileType.SYMLINK;
        if (type == FileType.SYMLINK && !byPath) {
            throw SqlState.NOT_SUPPORTED
                    .failure("cannot insert a symlink into this table, because "
                            + "a symlink requires a target")
                    .withHint("use INSERT INTO files with the column \"target\"");
        }
        if ((type == FileType.SYMLINK) != (target != null)) {
            throw SqlState.INVALID_PARAMETER
                    .failure(
                            target == null
                                    ? "column \"target\" is required for a symlink"
                                    : "column \"target\" can be set only for a symlink, but the type is " + type);
        }
        Integer mode = integer(row, "mode");
        if (mode == null && contents.isPrivate(row)) {
            mode = PRIVATE_FILE_MODE;
        }
        long size = rows.given(row, "size") == null ? 0 : ((Number) rows.given(row, "size")).longValue();
        if (size < 0) {
            throw SqlState.INVALID_PARAMETER.failure("size must not be negative: " + size);
        }
        int usual = switch (type) {
            case DIRECTORY -> DIRECTORY_MODE;
            case SYMLINK -> SYMLINK_MODE;
            default -> FILE_MODE;
        };
        int bits = mode == null ? usual : requireMode(mode);
        Integer uid = owner("uid", rows.given(row, "uid"));
        Integer gid = owner("gid", rows.given(row, "gid"));
        return new NewInode(type, bits, orZero(uid), orZero(gid), target == null ? size : target.length, 0, times(row),
                target)
                .omitting(new NewInode.Omitted(uid == null, gid == null,
                        mode == null ? NewInode.Omitted.USUAL_UMASK : 0));
    }

    private FileName name(Object[] row) {
        Object bytes = rows.given(row, "name_bytes");
        if (bytes == null) {
            return FileName.ofEscaped((String) rows.required(row, "name"));
        }
        FileName name = FileName.of((byte[]) bytes);
        Object text = rows.given(row, "name");
        if (text != null && !FileName.ofEscaped((String) text).equals(name)) {
            throw SqlState.INVALID_PARAMETER
                    .failure("columns \"name\" and \"name_bytes\" have different values: " + text + ", " + name
                            + "; set only one of them");
        }
        return name;
    }

    private void requireNoAttributes(Object[] row) {
        for (String column : Iterables.concat(ATTRIBUTES, List.of("target", "xattrs"), contents.columns())) {
            if (rows.given(row, column) != null) {
                throw SqlState.NOT_SUPPORTED.failure("cannot set column " + column
                        + " together with column \"inode\": the row is a hard link and shares the attributes"
                        + " of that inode");
            }
        }
    }

    private static FileType type(String text) {

        for (FileType type : FileType.values()) {
            if (type.name().equals(text.toUpperCase(Locale.ROOT))) {
                return type;
            }
        }
        throw SqlState.INVALID_TEXT.failure("invalid inode type '" + text
                + "'").withHint("use FILE, DIRECTORY, SYMLINK, FIFO, SOCKET, CHAR_DEVICE or BLOCK_DEVICE");
    }

    private Integer integer(Object[] row, String column) {
        Object value = rows.given(row, column);
        return value == null ? null : (Integer) ((Number) value).intValue();
    }

    /** 32 bits without a sign. */
    private static Integer owner(String column, Object value) {
        if (value == null) {
            return null;
        }
        long id = ((Number) value).longValue();
        if (id < 0 || id > MAX_OWNER) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure(column + " must be between 0 and " + MAX_OWNER + ", not " + id);
        }
        return (int) id;
    }

    private static int requireMode(int mode) {
        if (mode < 0 || mode > 07777) {
            throw SqlState.INVALID_PARAMETER.failure("mode must be between 0 and 4095 (octal 7777), not " + mode);
        }
        return mode;
    }

    private static int orZero(Integer value) {
        return value == null ? 0 : value;
    }

    /** Null when the statement gives none: then all are the time of the commit. */
    private NewInode.Times times(Object[] row) {
        Long atime = nanos(row, "atime", false);
        Long mtime = nanos(row, "mtime", false);
        Long ctime = nanos(row, "ctime", false);
        if (atime == null && mtime == null && ctime == null) {
            return null;
        }
        long now = clock.wallNanos();
        return new NewInode.Times(atime == null ? now : atime, mtime == null ? now : mtime,
                ctime == null ? now : ctime);
    }

    private Long nanos(Object[] row, String column, boolean notNull) {
        Object exact = notNull ? rows.givenNotNull(row, column + "_ns") : rows.given(row, column + "_ns");
        if (exact != null) {
            return ((Number) exact).longValue();
        }
        Object millis = notNull ? rows.givenNotNull(row, column) : rows.given(row, column);
        try {
            return millis == null ? null : (Long) Math.multiplyExact(TimeValues.millis(millis), 1_000_000L);
        } catch (ArithmeticException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE
                    .failure(column + " is out of range; it must be between the years 1678 and 2261");
        }
    }

    /** Returns whether a statement assigns NULL to an atime that is NULL already. A known atime cannot become NULL. */
    private boolean keepsUnknownAtime(Object[] row, String mount, long inode) {
        return (rows.gives("atime") || rows.gives("atime_ns")) && nanos(row, "atime", false) == null
                && portions.current().getAttr(mount, inode).facts().lacksAtime();
    }

    private void update(Object[] row, int number) {
        String mount = (String) rows.known(row, "mount");
        long inode = rows.knownLong(row, "inode");
        boolean written = false;
        if (change.table() == NamespaceTable.INODES) {
            returned.addLater(number, () -> new Object[]{mount, inode});
        } else {
            written = rename(row, number, mount);
        }
        if (rows.givenNotNull(row, "xattrs") instanceof Jsonb xattrs) {
            // Another name of the same inode may have changed them already.
            if (tagged.add(new Object[]{mount, inode})) {
                List<Mutation> differences = XattrObjects.differences(mount, inode, (Jsonb) rows.known(row, "xattrs"),
                        xattrs);
                differences.forEach(portions::add);
                written |= !differences.isEmpty();
            }
        }
        for (ContentChange each : contents.ofUpdate(row,
                () -> ContentColumnReader.withoutExtents(portions.current(), mount, inode))) {
            portions.add(new Mutation.WriteContent(mount, inode, each));
            written = true;
        }
        boolean attributes = ATTRIBUTES.stream().anyMatch(rows::gives);
        if (attributes) {
            Integer mode = rows.givenInt(row, "mode");
            Long size = rows.givenLong(row, "size");
            if (size != null && size < 0) {
                throw SqlState.INVALID_PARAMETER.failure("size must not be negative: " + size);
            }
            portions.add(new Mutation.SetAttr(mount, inode, mode == null ? null : (Integer) requireMode(mode),
                    owner("uid", rows.givenNotNull(row, "uid")), owner("gid", rows.givenNotNull(row, "gid")), size,
                    keepsUnknownAtime(row, mount, inode) ? null : nanos(row, "atime", true),
                    nanos(row, "mtime", true), nanos(row, "ctime", true)));
            // The mtime and ctime of a directory are counters, whose updates do not conflict with each other.
            written |= setsInodeRow || (change.table() != NamespaceTable.INODES && !EntryOrder.isDirectory(rows, row));
        }
        if (!written) {
            portions.rewrite(mount, inode, !attributes);
        }
    }

    /** Returns whether the row gets another place. */
    private boolean rename(Object[] row, int number, String mount) {
        long parent = rows.knownLong(row, "parent");
        FileName name = FileName.ofEscaped((String) rows.known(row, "name"));
        Long toParent = rows.givenLong(row, "parent");
        Object toText = rows.givenNotNull(row, "name");
        FileName toName = toText == null ? name : FileName.ofEscaped((String) toText);
        long target = toParent == null ? parent : toParent;
        if (rows.givenNotNull(row, "path") instanceof String path) {
            ParentDirectories.Target moved = parents.create(mount, path, null, null);
            target = moved.parent();
            toName = moved.name();
        }
        changed(number, mount, target, toName);
        if (target == parent && toName.equals(name)) {
            return false;
        }
        if (toParent != null) {
            rows.paths().add(mount, List.of(toParent));
        }
        portions.add(new Mutation.Rename(mount, parent, name, mount, target, toName, Mutation.RenameMode.NO_REPLACE));
        if (EntryOrder.isDirectory(rows, row)) {
            parents.forget();
        }
        return true;
    }

    private void delete(Object[] row) {
        String mount = (String) rows.known(row, "mount");
        long parent = rows.knownLong(row, "parent");
        FileName name = FileName.ofEscaped((String) rows.known(row, "name"));
        followed.removedFrom(mount, parent);
        portions.add(EntryOrder.isDirectory(rows, row)
                ? new Mutation.RemoveDir(mount, parent, name)
                : new Mutation.Unlink(mount, parent, name));
    }
}
