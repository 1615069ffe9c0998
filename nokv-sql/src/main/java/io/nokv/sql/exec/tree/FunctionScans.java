package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.User;
import io.nokv.sql.api.Topology;
import io.nokv.sql.catalog.SystemColumnList;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.SnapshotPaths;
import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.range.TableRanges;
import io.nokv.sql.exec.scan.ChangeScan;
import io.nokv.sql.exec.scan.EntrySource;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.scan.Source;
import io.nokv.sql.exec.scan.SourceCursor;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Values;
import io.nokv.sql.lock.StatementLocks;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** The table functions as operators. Arguments may see outer rows: then each opening is another call. */
public final class FunctionScans {
    private FunctionScans() {}

    /**
     * @param arguments one per parameter of the function, NULL where the query gave none
     * @param constant whether no argument sees an outer row
     * @param columns of the rows
     * @param names bounds of the names that READDIRPLUS reads, as a third part of key bounds; else {@link KeyBounds#ALL}
     * @param residual over the rows; null: none
     */
    public record Call(TableFunction function, List<Expr> arguments, boolean constant, int[] columns, KeyBounds names,
            Expr residual) {}

    /** Returns the operator of any function but SUBTREE, which has {@link SubtreeScan}. */
    public static Operator of(Call call) {
        TableColumn.Reader[] readers = RowReader.readers(call.function.columns(), call.columns);
        return new Operator() {
            @Override
            public Cursor open(Execution x) {
                Object[] a = values(call.arguments, x);
                Located located = switch (call.function) {
                    case READDIRPLUS -> readDirPlus(x, call, a);
                    case SUBTREE -> throw new AssertionError(call.function);
                    case DU -> new Located(NamespacePath.parse(path(a[0]), x.mount()).mount(), DuScan.open(x, a));
                    case SNAPSHOT_DIFF -> new Located(NamespacePath.parse(path(a[0]), x.mount()).mount(),
                            DiffScan.open(x, a));
                    case SNAPSHOT_SUBTREE -> snapshots(run(x, () -> publish(x, a)));
                    case RETIRE_SNAPSHOT -> snapshots(run(x, () -> retire(x, a)));
                    case SCHEDULE_SNAPSHOTS ->
                        new Located("",
                                Source.of(List.of(run(x, () -> schedule(x, a)))));
                    case SNAPSHOT_SCHEDULES -> new Located("",
                            Source.of(x.namespace().mounts().stream()
                                    .flatMap(mount -> x.namespace().snapshotSchedules(mount.name()).stream())
                                    .toList()));
                    case RESTORE_SUBTREE -> new Located(NamespacePath.parse(path(a[0]), x.mount()).mount(),
                            Source.of(List.of(run(x, () -> restore(x, a)))));
                    case CLONE_SUBTREE -> new Located(NamespacePath.parse(path(a[0]), x.mount()).mount(),
                            Source.of(List.of(run(x, () -> copy(x, a)))));
                    case TREE_DIFF -> new Located("", DraftFunctions.treeDiff(x, a));
                    case DRAFT_DIFF -> new Located("", DraftFunctions.draftDiff(x, a));
                    case DRAFT_CONFLICTS -> new Located("", Source.of(DraftFunctions.conflicts(x, a)));
                    case DRAFTS -> new Located("", Source.of(DraftFunctions.list(x)));
                    case ROLLBACK_PATH -> effect(x, () -> DraftFunctions.rollback(x, a));
                    case CREATE_DRAFT -> effect(x, () -> DraftFunctions.create(x, a));
                    case ATTACH_DRAFT -> new Located("", DraftFunctions.preview(x,
                            run(x, () -> DraftFunctions.attach(x, a))));
                    case MERGE_DRAFT -> new Located("", Source.of(List
                            .of(PublishingTransaction.call(x, this, call, txn -> DraftFunctions.merge(x, a, txn)))));
                    case LABEL_COMMIT -> new Located("", Source.of(List.of(
                            PublishingTransaction.call(x, this, call, txn -> DraftFunctions.labelCommit(x, a, txn)))));
                    case DROP_DRAFT -> effect(x, () -> DraftFunctions.drop(x, a));
                    case MOUNT_STORAGE -> new Located("", Source.of(List.of(StorageFunctions.get(x, a))));
                    case SET_MOUNT_STORAGE -> new Located("",
                            Source.of(List
                                    .of(run(x, () -> StorageFunctions.set(x, a)))));
                    case TABLE_USAGE -> new Located("", Source.of(List.of(TableLimitFunctions.usage(x, a))));
                    case SET_TABLE_LIMIT -> effect(x, () -> TableLimitFunctions.setLimit(x, a));
                    case TABLE_RANGES -> new Located("", Source.of(TableRanges.of(x, a)));
                    case SYSTEM_COLUMNS -> new Located("", Source.of(SystemColumnList
                            .of(String.valueOf(a[0]).toLowerCase(Locale.ROOT)).stream().map(each -> each.label())
                            .toList()));
                    case ACQUIRE_LEASE -> effect(x, () -> LeaseFunctions.acquire(x, a));
                    case RENEW_LEASE -> effect(x, () -> LeaseFunctions.renew(x, a));
                    case END_LEASE -> effect(x, () -> LeaseFunctions.end(x, a));
                    case LEASES -> new Located("", Source.of(LeaseFunctions.list(x)));
                    case WATCH_SUBTREE -> new Located(NamespacePath.parse(path(a[0]), x.mount()).mount(),
                            WatchScan.open(x, a));
                    case WATCH_DATABASE -> new Located("", Source.of(List.of(WatchScan.databaseId(x, a))));
                    case CHANGES_AFTER ->
                        new Located(x.mount(),
                                ChangeScan.asRows(Source.of(x.views().current().journals().scan(x.mount(),
                                        JournalQuery.afterVersion(number(a[0], "version")),
                                        x.cancellation()::tickOfWait))));
                    case CLAIM_CHANGES ->
                        new Located(x.mount(),
                                ChangeScan.asRows(Source.of(x.memos().stateOf(this, () -> claim(x, call, a)))));
                    case GENERATE_SERIES -> new Located("", series(a));
                    case DETACHED -> new Located("", Source.of(x.namespace().mounts().stream()
                            .flatMap(mount -> x.namespace().detachedObjects(mount.name()).stream()).toList()));
                    case DROP_DETACHED -> new Located("", Source.of(
                            this.<List<DetachedObject>>run(x, () -> dropDetached(x, a))));
                    case GRANTS -> new Located("", Source.of(new GrantListing(x).list()));
                    case USERS -> new Located("", users(x.namespace().users().all()));
                    case ACCESS_KEYS -> new Located("", accessKeys(x.namespace().users().all()));
                    case NODES -> new Located("", Source.of(x.topology().nodes()));
                    case REGIONS -> new Located("", regions(x.topology().regions()));
                    case STORES -> new Located("", Source.of(x.topology().stores()));
                    case ROOT_EVENTS -> new Located("", Source.of(x.topology().events()));
                    case TRANSACTION_LOCKS -> new Located("", Source.of(x.topology().locks()));
                };
                return new SourceCursor(x, located.mount, located.source, readers, call.residual);
            }

            private <T> T run(Execution x, Supplier<T> change) {
                return x.memos().runEffect(this, call.function, call.constant, change);
            }

            private Located effect(Execution x, Supplier<Object> change) {
                return new Located("", Source.of(List.of(run(x, change))));
            }
        };
    }

    private record Located(String mount, Source source) {}

    static String path(Object argument) {
        if (argument == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the path argument of a table function must not be NULL");
        }
        return (String) argument;
    }

    static long number(Object argument, String what) {
        if (argument == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the " + what + " argument of a table function"
                    + " must not be NULL; pass a number");
        }
        return Values.whole(argument);
    }

    /** (path, mount, parent, snapshot) */
    private static Located readDirPlus(Execution x, Call call, Object[] a) {
        NamespaceView view = x.views().ofSnapshot(a[3]);
        String mount = (String) a[1];
        long parent;
        if (a[0] != null) {
            NamespacePath path = NamespacePath.parse((String) a[0], x.mount());
            mount = path.mount();
            parent = SnapshotPaths.of(x).directory(path, view).inode();
        } else if (mount == null && a[2] == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the path argument of READDIRPLUS must not be NULL");
        } else {
            parent = number(a[2], "parent");
            if (mount == null) {
                throw SqlState.NULL_NOT_ALLOWED.failure("the mount argument of a table function must not be NULL");
            }
            requireDirectory(view, mount, parent);
        }
        AccessPath access = call.names.isPoints(3) ? AccessPath.LOOKUP : AccessPath.SCAN;
        access.record(x);
        return new Located(mount, new EntrySource(view, mount, List.of(new KeyRanges.Longs(parent, parent)),
                KeyRanges.names(call.names, 2, null, x), EntryEdge.Window.ALL, KeyRanges.Names.ALL,
                new BlockReader(call.function.columns(), call.columns), List.of()));
    }

    private static void requireDirectory(NamespaceView view, String mount, long inode) {
        if (!view.getAttr(mount, inode).isDirectory()) {
            throw SqlState.NOT_A_DIRECTORY.failure("not a directory: inode " + inode + " of mount " + mount);
        }
    }

    static Object[] values(List<Expr> arguments, Execution x) {
        Object[] values = new Object[arguments.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments.get(i).eval(null, x);
        }
        return values;
    }

    /** (first, last, step); NULL gives nothing, as in PostgreSQL. */
    private static Source series(Object[] a) {
        if (a[0] == null || a[1] == null || a[2] == null) {
            return Source.of(List.of());
        }
        long step = Values.whole(a[2]);
        // A fractional end, such as sum(size) / 4, is only a bound: the values stay whole.
        long last = Values.whole(a[1] instanceof BigDecimal end
                ? end.setScale(0, step > 0 ? RoundingMode.FLOOR : RoundingMode.CEILING)
                : a[1]);
        if (step == 0) {
            throw SqlState.INVALID_PARAMETER.failure("step size cannot equal zero");
        }
        return new Source() {
            private Long next = Values.whole(a[0]);

            @Override
            public Object next() {
                Long given = next;
                if (given == null || (step > 0 ? given > last : given < last)) {
                    return null;
                }
                long following = given + step;
                next = (following > given) == (step > 0) ? (Long) following : null;
                return given;
            }

            @Override
            public void close() {}
        };
    }

    private static Source users(List<User> users) {
        List<TableFunction.UserRow> rows = new ArrayList<>();
        for (User user : users) {
            if (!user.grants().isEmpty() || user.inherited().isEmpty()) {
                add(rows, user, null, user.grants());
            }
            user.inherited().forEach((role, grants) -> add(rows, user, role, grants));
        }
        return Source.of(rows);
    }

    private static void add(List<TableFunction.UserRow> rows, User user, String role, List<Grant> grants) {
        if (grants.isEmpty()) {
            rows.add(new TableFunction.UserRow(user, role, null));
        }
        grants.forEach(grant -> rows.add(new TableFunction.UserRow(user, role, grant)));
    }

    private static Source accessKeys(List<User> users) {
        return Source.of(users.stream().flatMap(user -> user.accessKeys().stream()
                .map(key -> new TableFunction.AccessKeyRow(user.name(), key.id(), key.createdAtMillis()))).toList());
    }

    private static Source regions(List<Topology.Region> regions) {
        List<TableFunction.RegionRow> rows = new ArrayList<>();
        for (Topology.Region region : regions) {
            if (region.mounts().isEmpty()) {
                rows.add(new TableFunction.RegionRow(region, null));
            }
            region.mounts().forEach(mount -> rows.add(new TableFunction.RegionRow(region, mount)));
        }
        return Source.of(rows);
    }

    private static Located snapshots(List<SnapshotInfo> done) {
        return new Located(done.getFirst().mount(), Source.of(done));
    }

    /** (path, mount, root_inode, label, ttl in seconds, keep_existing, fixed, message) */
    private static List<SnapshotInfo> publish(Execution x, Object[] a) {
        String mount = (String) a[1];
        long root;
        if (a[0] != null) {
            NamespacePath path = NamespacePath.parse((String) a[0], x.mount());
            mount = path.mount();
            root = path.directory(x.views().current()).inode();
        } else {
            root = number(a[2], "root_inode");
            if (mount == null) {
                throw SqlState.NULL_NOT_ALLOWED.failure("the mount argument of a table function must not be NULL");
            }
        }
        long seconds = a[4] == null ? 0 : Values.whole(a[4]);
        if (a[4] != null && (seconds <= 0 || seconds > SnapshotInfo.MAX_TTL_MILLIS / 1_000)) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "the TTL of a snapshot must be between 1 second and 100 years, not " + seconds + " seconds");
        }
        String label = a[3] == null ? "" : (String) a[3];
        if (Boolean.TRUE.equals(a[6])) {
            if (seconds != 0) {
                throw SqlState.INVALID_PARAMETER.failure("a fixed snapshot does not expire; omit ttl or fixed");
            }
            return List.of(x.namespace().createFixedSnapshot(mount, root, label, a[7] == null ? "" : (String) a[7],
                    x.user(), Boolean.TRUE.equals(a[5])));
        } else if (a[7] != null) {
            throw SqlState.INVALID_PARAMETER.failure("only a fixed snapshot has a message; add fixed => TRUE");
        }
        return List.of(Boolean.TRUE.equals(a[5])
                ? x.namespace().ensureSnapshot(mount, root, label, seconds * 1_000)
                : x.namespace().snapshotSubtree(mount, root, label, seconds * 1_000));
    }

    /** (path, hourly, daily, weekly) */
    private static SnapshotSchedule schedule(Execution x, Object[] a) {
        NamespacePath path = NamespacePath.parse(path(a[0]), x.mount());
        if (a[1] == null && a[2] == null && a[3] == null) {
            throw SqlState.INVALID_PARAMETER
                    .failure("SCHEDULE_SNAPSHOTS requires hourly, daily or weekly; pass 0 to remove the schedule");
        }
        return x.namespace().scheduleSnapshots(path.mount(), path.directory(x.views().current()).inode(), kept(a[1]),
                kept(a[2]),
                kept(a[3]));
    }

    private static int kept(Object argument) {
        return argument == null ? 0 : Math.clamp(Values.whole(argument), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** (mount, root_inode, read_version, force) */
    private static List<SnapshotInfo> retire(Execution x, Object[] a) {
        if (a[0] == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the mount argument of a table function must not be NULL");
        }
        return List.of(x.namespace().retireSnapshot((String) a[0], number(a[1], "root_inode"),
                number(a[2], "read_version"), Boolean.TRUE.equals(a[3])));
    }

    /** (mount, directory) */
    private static List<DetachedObject> dropDetached(Execution x, Object[] a) {
        if (a[0] == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the mount argument of a table function must not be NULL");
        }
        return x.namespace().dropDetached((String) a[0], number(a[1], "directory"));
    }

    /** (consumer, max_changes) */
    private static List<JournalEntry> claim(Execution x, Call call, Object[] a) {
        if (!call.constant) {
            throw SqlState.NOT_SUPPORTED
                    .failure(
                            "the arguments of CLAIM_CHANGES cannot refer to another table; use constants or parameters");
        }
        if (a[0] == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the consumer argument of CLAIM_CHANGES must not be NULL");
        }
        long limit = a[1] == null ? 1 : Values.whole(a[1]);
        ChangeClaim.checkLimit(limit);
        List<JournalEntry> claimed = StatementLocks.claimChanges(x, (String) a[0], (int) limit);
        x.budget().charge(claimed.stream().mapToLong(JournalEntry::approximateBytes).sum());
        return claimed;
    }

    /** (path, version, missing_files, source_inode) */
    private static PathRestore.Result restore(Execution x, Object[] a) {
        NamespacePath path = NamespacePath.parse(path(a[0]), x.mount());
        Missing missing = switch (a[2] == null ? "" : ((String) a[2]).toUpperCase(Locale.ROOT)) {
            case "" -> Missing.REFUSE;
            case "SKIP" -> Missing.SKIP;
            case "RECREATE" -> Missing.RECREATE;
            default -> throw SqlState.INVALID_PARAMETER.failure(
                    "the argument missing_files must be SKIP or RECREATE, not " + a[2]);
        };
        long version = number(a[1], "version");
        byte[] bytes = NameEscapes.unescape(path.path());
        NamespacePath former = SnapshotPaths.of(x).recorded(path, version);
        PathRestore restore = a[3] != null
                ? PathRestore.ofInode(x.namespace(), path.mount(), bytes, number(a[3], "source_inode"), version,
                        missing)
                : PathRestore.resolve(x.namespace(), path.mount(), bytes,
                        former == null ? null : NameEscapes.unescape(former.path()), version, true, missing);
        PathRestore.Result result = x.namespace().restorePath(path.mount(), restore, _ -> x.tickOfEffect());
        result.warning().ifPresent(x.terms().session()::warn);
        return result;
    }

    /** (path, to_path, version) */
    private static Long copy(Execution x, Object[] a) {
        NamespacePath path = NamespacePath.parse(path(a[0]), x.mount());
        NamespacePath to = NamespacePath.parse(path(a[1]), x.mount());
        if (!path.mount().equals(to.mount())) {
            throw new NamespaceException(Reason.CROSS_MOUNT,
                    "cannot clone " + path + " to " + to + ": they are in different mounts");
        }
        NamespaceView view = x.views().ofSnapshot(a[2]);
        return x.namespace().cloneSubtree(path.mount(), SnapshotPaths.of(x).directory(path, view).inode(),
                view.version(),
                to.parent().directory(x.views().current()).inode(), to.name(), _ -> x.tickOfEffect());
    }
}
