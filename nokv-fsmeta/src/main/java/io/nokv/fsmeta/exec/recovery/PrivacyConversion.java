package io.nokv.fsmeta.exec.recovery;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.InodeScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The step of a finalization that turns on private files for the mounts of earlier releases. Its last commit completes
 * the settings of new mounts, which records that it is done. Until then it can be repeated.
 */
public record PrivacyConversion(TxnRunner runner, Mounts mounts, Transactions transactions, Users users) {
    /** Each page has its own version, so that no scan outlasts the retention. */
    private static final int PAGE_INODES = 100_000;
    private static final int COMMIT_INODES = 200;

    /** @param next the inode at which the scan continues, or 0 at the end */
    private record Page(List<Attributes> inodes, long next) {}

    private boolean isDone() {
        View latest = runner.latest();
        return mounts.completedDefaults(latest).equals(Mounts.defaults(latest));
    }

    /** Returns the test for an inode that a superuser has created for a uid. It stays shared, or that uid would be locked out. */
    private Predicate<Attributes> isPreparedForUid() {
        Set<Long> superusers = users.all().stream().filter(User::administrator).map(User::id)
                .collect(Collectors.toSet());
        return inode -> inode.uid() != 0 && superusers.contains(inode.creator().id());
    }

    /** Implements {@link io.nokv.fsmeta.api.Namespace#checkUpgrade}. */
    public UpgradeCheck check(String mount, long from) {
        NamespaceReads reads = mounts.reads(runner.latest(), mount);
        Mount state = mounts.mount(reads.view, mount);
        if (isDone() || state.state() != Mount.State.ACTIVE || state.has(MountOption.PRIVATE_FILES)) {
            return new UpgradeCheck(List.of(), 0);
        }
        Page page = scan(reads, from);
        return new UpgradeCheck(page.inodes().stream().filter(isPreparedForUid().negate())
                .flatMap(inode -> describe(reads, inode)).toList(), page.next());
    }

    private static Stream<UpgradeCheck.LostEntry> describe(NamespaceReads reads, Attributes inode) {
        try {
            return Stream.of(new UpgradeCheck.LostEntry(NameEscapes.escape(reads.pathOf(inode.inode())),
                    inode.creator().name()));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            // The inode has been deleted, and is still open or not yet reclaimed.
            return Stream.empty();
        }
    }

    /**
     * Converts the mounts.
     *
     * @param keepsShared whether all existing entries stay shared
     */
    public void run(boolean keepsShared) {
        if (isDone()) {
            return;
        }
        runner.require(FormatFeature.PRIVATE_BY_DEFAULT);
        for (Mount mount : mounts.list(runner.latest())) {
            if (mount.state() != Mount.State.ACTIVE) {
                continue;
            }
            String name = mount.name();
            if (!mount.has(MountOption.PRIVATE_FILES)) {
                share(name, keepsShared ? _ -> true : isPreparedForUid());
                update(name, MountRecord::withPrivateFilesFromNow);
            }
            // Changes now record their private entries. This scan finds the earlier ones. The cached row may precede the update.
            View latest = runner.latest();
            if (Mounts.state(latest, mounts.number(latest, name), name).record().sharesHistory()) {
                forEachPrivate(name, entries -> expect(name, entries));
            }
        }
        mounts.setDefaults(mounts.completedDefaults(runner.latest()));
    }

    private void share(String mount, Predicate<Attributes> staysShared) {
        forEachPrivate(mount, entries -> {
            List<Attributes> selected = entries.stream().filter(staysShared).toList();
            if (!selected.isEmpty()) {
                transactions.run(changes -> {
                    MountChanges m = changes.on(mount);
                    selected.forEach(entry -> PrivateChanges.shareIfPresent(m, entry.inode()));
                    return true;
                });
            }
        });
    }

    private void expect(String mount, List<Attributes> entries) {
        PrivateEntries kinds = entries.stream().anyMatch(Attributes::isDirectory)
                ? PrivateEntries.DIRECTORIES
                : PrivateEntries.FILES;
        if (mounts.privateEntries(mount).compareTo(kinds) < 0) {
            update(mount,
                    record -> record.has(MountOption.PRIVATE_FILES) && record.privateEntries().compareTo(kinds) < 0
                            ? record.withPrivateEntries(kinds)
                            : record);
        }
    }

    private void update(String mount, UnaryOperator<MountRecord> change) {
        mounts.change(mount, txn -> {
            long number = mounts.number(txn, mount);
            txn.put(Keys.mount(number), change.apply(Mounts.state(txn, number, mount).record()).encode());
            return true;
        });
    }

    /** Gives {@code action} the inodes that the option makes private, in batches that are not empty. */
    private void forEachPrivate(String mount, Consumer<List<Attributes>> action) {
        long from = 0;
        do {
            Page page = scan(mounts.reads(runner.latest(), mount), from);
            if (!page.inodes().isEmpty()) {
                action.accept(page.inodes());
            }
            from = page.next();
        } while (from != 0);
    }

    private static Page scan(NamespaceReads reads, long from) {
        List<Attributes> found = new ArrayList<>();
        try (Rows<Attributes> inodes = InodeScan.withTrash(reads, from)) {
            int scanned = 0;
            for (Attributes inode = inodes.next(); inode != null; inode = inodes.next()) {
                if (scanned++ == PAGE_INODES || found.size() == COMMIT_INODES) {
                    return new Page(found, inode.inode());
                }
                if (inode.creator().privateTo(inode.mode()) != Principals.NO_ID) {
                    found.add(inode);
                }
            }
        }
        return new Page(found, 0);
    }
}
