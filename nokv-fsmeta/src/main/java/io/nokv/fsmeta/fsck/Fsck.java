package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.exec.read.GroupFence;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.HoldRecord;
import io.nokv.fsmeta.record.settings.FenceRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.RegistryRecord;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Checks all mounts at the version of a view. */
public final class Fsck {
    /** The kind of fragment that runs a {@link SpanCheck}. */
    public static final int FRAGMENT_KIND = 16;

    /** The store of the view, whose change log completes the subtree totals; null if they are not compared. */
    private final @Nullable TxnRunner runner;
    /** Null if the rows and indexes of tables are not decoded. */
    private final @Nullable TableCodec tables;
    private final View view;
    private final MountCheck.Spans spans;
    private final Consumer<Finding> findings;
    private final LongConsumer progress;
    private long mountCount;
    private long directories;
    private long inodes;
    private long entries;
    private long bytes;
    private long findingCount;

    private Fsck(@Nullable TxnRunner runner, @Nullable TableCodec tables, View view, MountCheck.Spans spans,
            Consumer<Finding> findings,
            LongConsumer progress) {
        this.runner = runner;
        this.tables = tables;
        this.view = view;
        this.spans = spans;
        this.findings = findings;
        this.progress = progress;
    }

    /** Checks the rows of a view of {@code runner}, and reports each finding as it is found. */
    public static FsckReport check(TxnRunner runner, View view, Consumer<Finding> findings) {
        return check(runner, view, SpanCheck.MAX_ROWS, findings, _ -> {});
    }

    /** Also decodes the rows of tables, and compares their indexes with them. */
    public static FsckReport check(TxnRunner runner, TableCodec tables, View view, Consumer<Finding> findings) {
        return check(runner, tables, view, SpanCheck.MAX_ROWS, findings, _ -> {});
    }

    /** Checks everything but the subtree totals, which need the change log. */
    public static FsckReport check(View view, Consumer<Finding> findings) {
        return check(null, view, SpanCheck.MAX_ROWS, findings, _ -> {});
    }

    /** Checks spans of at most {@code maxRows} here, or has the regions of a cluster check them. */
    static FsckReport check(@Nullable TxnRunner runner, View view, int maxRows, Consumer<Finding> findings,
            LongConsumer progress) {
        return check(runner, null, view, maxRows, findings, progress);
    }

    private static FsckReport check(@Nullable TxnRunner runner, @Nullable TableCodec tables, View view, int maxRows,
            Consumer<Finding> findings, LongConsumer progress) {
        Fsck fsck = new Fsck(runner, tables, view, (mount, from, to, results) -> {
            RemoteReads.Fragments remote = view.regions();
            if (remote == null) {
                checkHere(view, mount, new Span(from, to), maxRows, results);
            } else {
                checkAtRegions(view, remote, mount, new Span(from, to), results);
            }
        }, findings, progress);
        fsck.run();
        return new FsckReport(view.version(), fsck.mountCount, fsck.directories, fsck.inodes, fsck.entries, fsck.bytes,
                fsck.findingCount);
    }

    private static void checkHere(View view, CheckedMount mount, Span span, int maxRows, Consumer<SpanResult> results) {
        for (byte[] next = span.from(); next != null;) {
            SpanCheck.Checked checked = new SpanCheck(view, mount).run(next, span.to(), maxRows);
            results.accept(checked.result());
            next = checked.resume();
        }
    }

    private static void checkAtRegions(View view, RemoteReads.Fragments remote, CheckedMount mount, Span span,
            Consumer<SpanResult> results) {
        try (RemoteReads.Results parts = remote.fragments(FRAGMENT_KIND, span, mount.encode())) {
            for (RemoteReads.Result part = parts.next(() -> {}); part != null; part = parts.next(() -> {})) {
                if (part.bytes() != null) {
                    results.accept(SpanResult.decode(mount.name(), part.bytes()));
                } else {
                    // The region's node has only just started.
                    checkHere(view, mount, part.spans().getFirst(), SpanCheck.MAX_ROWS, results);
                }
            }
        }
    }

    /** Runs one call of a fragment of {@link #FRAGMENT_KIND}. */
    public static FragmentHandler.Output checkFragment(View view, List<Span> spans, byte[] request) {
        SpanCheck.Checked checked = new SpanCheck(view, CheckedMount.decode(request)).run(spans.getFirst().from(),
                spans.getFirst().to(), SpanCheck.MAX_ROWS);
        return new FragmentHandler.Output(checked.result().encode(), checked.resume());
    }

    /** Checks the latest version and holds it meanwhile. See {@link io.nokv.fsmeta.api.Namespace#checkDatabase}. */
    public static DatabaseCheck checkOnline(TxnRunner runner, @Nullable TableCodec tables,
            Consumer<DatabaseCheck.Finding> findings,
            LongConsumer progress) {
        long version = runner.readVersion();
        try (History.Retention _ = runner.history().retain(version, "check of the database")) {
            FsckReport report = check(runner, tables, runner.viewAt(version), SpanCheck.MAX_ROWS,
                    found -> findings.accept(new DatabaseCheck.Finding(found.kind().name().toLowerCase(Locale.ROOT),
                            found.mount(), found.inode(), found.name(), found.detail())),
                    progress);
            return new DatabaseCheck(report.version(), report.mounts(), report.directories(), report.inodes(),
                    report.entries(), report.bytes(), report.findings());
        }
    }

    /** The findings themselves, at most {@code limit} of them. */
    public static List<Finding> findings(View view, int limit) {
        List<Finding> found = new ArrayList<>();
        check(view, finding -> {
            if (found.size() < limit) {
                found.add(finding);
            }
        });
        return found;
    }

    private void report(Finding finding) {
        findingCount++;
        findings.accept(finding);
    }

    /** Reports the findings of a span, and adds its totals. */
    void add(SpanResult span) {
        span.findings.forEach(this::report);
        directories += span.directories;
        inodes += span.inodes;
        entries += span.entries;
        bytes += span.bytes;
        reportProgress();
    }

    void reportProgress() {
        progress.accept(directories);
    }

    private record Registered(String name, long mount) {}

    private void run() {
        List<Registered> mounts = new ArrayList<>();
        long fence = fence(Keys.mountFence(), "registry");
        byte[] prefix = Keys.registryPrefix();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                try {
                    String name = ((RowKey.Registry) RowKey.parse(rows.key())).name();
                    long mount = RegistryRecord.decode(rows.value()).mount();
                    mounts.add(new Registered(name, mount));
                    if (mount >= fence) {
                        report(new Finding(Finding.Kind.NUMBER_ABOVE_FENCE, name, 0, null,
                                "mount number " + mount + " is in use, but only numbers below " + fence
                                        + " have been allocated"));
                    }
                } catch (NokvException e) {
                    damaged("registry", rows.key(), e);
                }
            }
        }
        checkUsers(mounts);
        checkHolds();
        try {
            Restores.last(view);
        } catch (NokvException e) {
            damaged("registry", Keys.restore(), e);
        }
        for (Registered mount : mounts) {
            mountCount++;
            checkMount(mount);
        }
        checkStrays(mounts);
        checkStraySettings(mounts);
    }

    private void checkStraySettings(List<Registered> mounts) {
        Set<Long> known = new HashSet<>();
        mounts.forEach(mount -> known.add(mount.mount));
        try (View.Rows rows = view.scan(Keys.groupPrefix(Keys.SYSTEM_MOUNT, 1), Keys.mountPrefix(1), false)) {
            while (rows.next()) {
                long mount = RowKey.group(rows.key());
                if (known.add(mount)) {
                    report(new Finding(Finding.Kind.STRAY_ROW, "", 0, null,
                            "settings exist for mount number " + mount + ", which is not registered"));
                }
            }
        }
    }

    private void checkHolds() {
        PrefixScan.forEach(view, ContentKeys.holds(), (key, value) -> {
            try {
                if (RowKey.parse(key) instanceof ContentKey.Hold hold) {
                    HoldRecord.decode(hold.id(), value);
                } else {
                    NumberRecord.decode(value, RowKind.HOLD);
                }
            } catch (NokvException e) {
                damaged("holds", key, e);
            }
        });
    }

    private void checkUsers(List<Registered> mounts) {
        byte[] prefix = Keys.userPrefix();
        Set<String> names = new HashSet<>();
        Map<String, List<String>> members = new TreeMap<>();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                try {
                    String name = ((RowKey.User) RowKey.parse(rows.key())).name();
                    names.add(name);
                    UserRecord user = UserRecord.decode(rows.value());
                    members.put(name, user.memberOf());
                    if (!user.verifier().isEmpty() && ScramVerifier.parse(user.verifier()) == null) {
                        report(new Finding(Finding.Kind.DAMAGED_ROW, "", 0, null,
                                "the stored password verifier of user " + name + " is invalid"));
                    }
                    for (UserRecord.Granted grant : user.grants()) {
                        if (mounts.stream().noneMatch(mount -> mount.mount == grant.mount())) {
                            report(new Finding(Finding.Kind.STRAY_ROW, "", 0, null, "user " + name
                                    + " has a grant on mount number " + grant.mount() + ", which is not registered"));
                        }
                    }
                } catch (NokvException e) {
                    damaged("users", rows.key(), e);
                }
            }
        }
        members.forEach((name, roles) -> roles.stream().filter(role -> !names.contains(role))
                .forEach(role -> report(new Finding(Finding.Kind.STRAY_ROW, "", 0, null,
                        "user " + name + " is a member of role " + role + ", which does not exist"))));
    }

    private void checkMount(Registered mount) {
        byte[] key = Keys.mount(mount.mount);
        View.Versioned row = SettingsRows.mount(view, mount.mount);
        if (row == null) {
            report(new Finding(Finding.Kind.DAMAGED_ROW, mount.name, 0, null, "the mount has no state row"));
            return;
        }
        try {
            MountRecord record = MountRecord.decode(row.value());
            long groupFence = fence(GroupFence.isMoved(view, mount.mount)
                    ? Keys.movedGroupFence(mount.mount)
                    : Keys.groupFence(mount.mount), mount.name);
            new MountCheck(this, view, mount.name, mount.mount, record, groupFence).run(spans, runner, tables);
        } catch (NokvException e) {
            damaged(mount.name, key, e);
        }
    }

    /** Rows of a mount number that no name has. */
    private void checkStrays(List<Registered> mounts) {
        byte[] from = Keys.mountPrefix(1);
        byte[] end = Bytes.prefixEnd(new byte[]{from[0], from[1], from[2], from[3], from[4]});
        while (true) {
            long mount;
            try (View.Rows rows = view.scan(from, end, false)) {
                if (!rows.next()) {
                    return;
                }
                byte[] key = rows.key();
                mount = new ByteReader(key, 5, key.length - 5).orderedUnsigned();
            }
            if (mounts.stream().noneMatch(m -> m.mount == mount)) {
                report(new Finding(Finding.Kind.STRAY_ROW, "", 0, null,
                        "rows exist for mount number " + mount + ", which is not registered"));
            }
            from = Bytes.prefixEnd(Keys.mountPrefix(mount));
        }
    }

    private long fence(byte[] key, String mount) {
        byte[] row = view.get(key);
        if (row == null) {
            return 0;
        }
        try {
            return FenceRecord.decode(row).next();
        } catch (NokvException e) {
            damaged(mount, key, e);
            return 0;
        }
    }

    private void damaged(String mount, byte[] key, NokvException e) {
        report(Finding.ofDamage(mount, key, e));
    }
}
