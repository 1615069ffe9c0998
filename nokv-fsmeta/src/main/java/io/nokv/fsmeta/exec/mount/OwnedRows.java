package io.nokv.fsmeta.exec.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.history.DraftRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.record.table.TableCreators;
import io.nokv.fsmeta.record.table.TableRecord;
import io.nokv.fsmeta.record.table.TableUsage;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** The reader that finds the objects of each {@link OwnedKind} in the rows of a mount. Every {@link RowKind} needs a case here. */
public record OwnedRows(NamespaceReads reads, Consumer<Owned> found) {
    /**
     * One object.
     *
     * @param name empty if the object is known only by its directory
     * @param directories the directories to which it is attached, its own first; none for an object of the whole mount
     */
    public record Owned(OwnedKind kind, String name, List<Long> directories) {}

    /** Passes the objects that are defined by rows of one kind to {@link #found}. */
    public void scan(RowKind rows) {
        Runnable scan = switch (rows) {
            case USER -> this::grants;
            case QUOTA -> this::quotas;
            case SNAPSHOT_SCHEDULE -> this::schedules;
            case SNAPSHOT -> this::snapshots;
            case DRAFT -> this::drafts;
            case JOURNAL -> this::journal;
            case SOURCE -> this::sources;
            case MOUNT -> this::mountRow;
            case VIEW -> this::views;
            case TABLE -> this::tables;
            case DENTRY -> this::trash;
            // The entries and their contents.
            case INODE, DIRECTORY, LINK_NAME, XATTR, CONTENT, EXTENT, CLOSED_VERSIONS -> () -> {};
            // Parts of the objects above.
            case TABLE_DATA, INDEX_ENTRY, INDEX_BUILD, COLUMN_INDEX, SNAPSHOT_TOTALS, RECORDED_PATH, OVERLAY,
                    RETIRED_LABEL ->
                () -> {};
            // Counters and references that follow from the entries.
            case FENCE, GRANT, USAGE, USAGE_COUNTER, COUNTER_LIST, TOTALS, ANCHOR, BLOB, BLOB_OWNER, DROP, HORIZON,
                    PINNED_BLOB, RELEASED_BLOB ->
                () -> {};
            // The state of running clients and jobs.
            case SESSION, SESSION_FILE, OPEN_FILE, OPENINGS, LOCKS, UPLOAD, REQUEST, JOB_LEASE, PATCH, HISTORY_MARK,
                    RESERVATION, RESTORE,
                    VERSION_LEASE ->
                () -> {};
            // Rows of the whole database.
            case HOLD, EXACT_SNAPSHOTS, POSTGRES_MODE, MOUNT_DEFAULTS, MIGRATION, LEASE_FLAG -> () -> {};
        };
        scan.run();
    }

    private void add(OwnedKind kind, String name, Long... directories) {
        found.accept(new Owned(kind, name, List.of(directories)));
    }

    private <T> void forEach(byte[] prefix, Function<byte[], T> decoder, BiConsumer<byte[], T> each) {
        PrefixScan.forEach(reads.view, prefix,
                (key, value) -> each.accept(key, NamespaceReads.decoded(key, value, decoder)));
    }

    private void grants() {
        forEach(Keys.userPrefix(), UserRecord::decode, (key, user) -> user.grants().stream()
                .filter(grant -> grant.mount() == reads.mount)
                .forEach(grant -> add(OwnedKind.GRANT,
                        (grant.privilege() == Privilege.READ ? "SELECT" : "ALL") + " for "
                                + ((RowKey.User) RowKey.parse(key)).name(),
                        grant.directory())));
    }

    private void quotas() {
        for (long scope : SettingsRows.quotas(reads.view, reads.mount).keySet()) {
            if (QuotaScope.isOwner(scope)) {
                add(OwnedKind.OWNER_QUOTA, (QuotaScope.isUser(scope) ? "uid " : "gid ") + QuotaScope.owner(scope));
            } else {
                add(OwnedKind.QUOTA, "", scope);
            }
        }
    }

    private void schedules() {
        PrefixScan.forEach(reads.view, Keys.settings(reads.mount, RowKind.SNAPSHOT_SCHEDULE), (key, _) -> {
            if (RowKey.parse(key) instanceof RowKey.SnapshotSchedule row && row.version() == 0) {
                add(OwnedKind.SCHEDULE, "", row.root());
            }
        });
    }

    /** Lists the fixed snapshots first, because jobs rely on their labels. */
    private void snapshots() {
        SettingsRows.snapshots(reads.view, reads.mount).entrySet().stream().filter(row -> !row.getValue().isTrial())
                .sorted(Comparator.comparing(row -> row.getValue().fixed() == null)).forEach(row -> {
                    SnapshotInfo.Fixed fixed = row.getValue().fixed();
                    boolean isDetached = !OwnedInventory.isAtOrBelow(reads, row.getKey().root(), Namespace.ROOT_INODE);
                    String label = row.getValue().label() + (fixed != null && isDetached ? " of " + fixed.path() : "");
                    add(OwnedKind.SNAPSHOT, label.isEmpty() ? Long.toString(row.getKey().version()) : label,
                            row.getKey().root());
                });
    }

    private void drafts() {
        forEach(Keys.settings(reads.mount, RowKind.DRAFT), DraftRecord::decode,
                (key, draft) -> add(OwnedKind.DRAFT, "", ((RowKey.Draft) RowKey.parse(key)).directory(),
                        draft.origin()));
    }

    private void journal() {
        byte[] settings = JournalKeys.settings(reads.mount);
        byte[] row = reads.view.get(settings);
        if (row != null) {
            add(OwnedKind.JOURNAL, "the recorded changes");
            long generation = NamespaceReads.decoded(settings, row, JournalSettings::decode).generation();
            byte[] prefix = new JournalKeys(reads.mount, generation).consumer("");
            forEach(prefix, ConsumerRecord::decode, (key, consumer) -> add(OwnedKind.CONSUMER,
                    new String(key, prefix.length, key.length - prefix.length, UTF_8), consumer.directory()));
        }
    }

    /** Omits the row of a deleted directory, which only waits for the next claim to delete it. */
    private void sources() {
        forEach(SourceRecord.prefix(reads.mount), SourceRecord::decode, (key, source) -> {
            long directory = ((RowKey.SourceRow) RowKey.parse(key)).number();
            if (reads.directory(directory) != null) {
                add(OwnedKind.SOURCE, source.address, directory);
            }
        });
    }

    private void mountRow() {
        MountRecord mount = Mounts.state(reads.view, reads.mount, reads.mountName).record();
        mount.authorities().forEach(authority -> add(OwnedKind.AUTHORITY, authority.owner(), authority.directory()));
        mount.indexes().stream().filter(index -> index.state() != MountRecord.IndexState.DROPPED)
                .forEach(index -> add(OwnedKind.INDEX, index.name()));
        if (!mount.storage().equals(MountStorage.NONE) || !mount.options().isEmpty()) {
            add(OwnedKind.STORAGE, "the blob store and the allowed locations");
        }
    }

    private void views() {
        PrefixScan.forEach(reads.view, Keys.settings(reads.mount, RowKind.VIEW),
                (key, _) -> add(OwnedKind.VIEW, ((RowKey.View) RowKey.parse(key)).name()));
    }

    private void tables() {
        forEach(TableKeys.part(reads.mount, TableKeys.NAME), TableRecord::decode, (_, row) -> {
            if (row instanceof TableRecord.Whole(var table)) {
                add(OwnedKind.TABLE, table.name());
            }
        });
        byte[] usage = reads.view.get(TableKeys.part(reads.mount, TableKeys.USAGE));
        if (usage != null && TableUsage.decode(usage).limit() != TableUsage.UNLIMITED) {
            add(OwnedKind.TABLE_SETTING, "the size limit");
        }
        byte[] creators = reads.view.get(TableKeys.part(reads.mount, TableKeys.CREATORS));
        if (creators != null && !TableCreators.decode(creators).isEmpty()) {
            add(OwnedKind.TABLE_SETTING, "the CREATE privileges");
        }
    }

    private void trash() {
        byte[] prefix = Keys.kindPrefix(reads.mount, Inodes.group(Inodes.TRASH), RowKind.DENTRY);
        PrefixScan.forEach(reads.view, prefix,
                (key, _) -> add(OwnedKind.TRASH, Keys.nameOfDentry(key, prefix.length).escaped()));
    }
}
