package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.mount.Attachments;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.OwnedRows;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link OwnedKind} with the stored rows. */
class OwnedKindsTest {
    /** The rows that define no object. Add a kind of row here only if a copy of a mount may lose it without a warning. */
    private static final String NO_OBJECTS = "PATCH HISTORY_MARK INODE DIRECTORY LINK_NAME XATTR CONTENT EXTENT TABLE_DATA INDEX_ENTRY"
            + " INDEX_BUILD COLUMN_INDEX SNAPSHOT_TOTALS FENCE GRANT USAGE USAGE_COUNTER COUNTER_LIST TOTALS ANCHOR BLOB"
            + " BLOB_OWNER DROP HORIZON PINNED_BLOB RELEASED_BLOB SESSION SESSION_FILE OPEN_FILE OPENINGS LOCKS UPLOAD"
            + " REQUEST JOB_LEASE RESERVATION RESTORE HOLD EXACT_SNAPSHOTS POSTGRES_MODE MOUNT_DEFAULTS RECORDED_PATH VERSION_LEASE"
            + " MIGRATION LEASE_FLAG CLOSED_VERSIONS OVERLAY RETIRED_LABEL";

    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final NamespaceExecutor namespace = fs.namespace();
    private final long top = fs.mkdir(ROOT, "top");

    @AfterEach
    void close() {
        fs.close();
    }

    private NamespaceReads latest() {
        return new NamespaceReads(fs.runner.latest(), namespace.cachedMountNumber(MOUNT), MOUNT);
    }

    /** Creates a directory below {@link #top} with one object of a kind, and returns the directory. */
    private long create(OwnedKind kind) {
        long directory = fs.mkdir(top, kind.name());
        Runnable creation = switch (kind) {
            case GRANT -> () -> {
                namespace.users().create("ada", null, true, true);
                namespace.users().grant("ada", MOUNT, directory, Privilege.READ);
            };
            case QUOTA -> () -> namespace.setQuota(MOUNT, directory, 1_000, 0);
            case SCHEDULE -> () -> namespace.scheduleSnapshots(MOUNT, directory, 0, 0, 1);
            case SNAPSHOT -> () -> namespace.createFixedSnapshot(MOUNT, directory, "v1", "", "", false);
            case DRAFT -> () -> namespace.drafts().create(MOUNT, directory, 0, top, FileName.of("draft"), _ -> {});
            case CONSUMER -> () -> {
                namespace.journals().set(MOUNT, 0, 0);
                namespace.journals().createConsumer(MOUNT, "thumbnails", directory, 0, false);
            };
            case SOURCE -> () -> namespace.sources().change(MOUNT, directory,
                    new SourceChange.Claim("/scratch", "poll", "follower", Source.MIN_LEASE_MILLIS));
            case AUTHORITY ->
                () -> namespace.changeAuthority(MOUNT, directory, SubtreeAuthority.Action.ACQUIRE, "job", 0);
            case OWNER_QUOTA -> () -> namespace.setQuota(MOUNT, QuotaScope.ofUser(7), 1_000, 0);
            case INDEX -> () -> namespace.columnIndexes().create(MOUNT, "by_size", "files",
                    List.of(new ColumnIndex.Key(IndexedColumn.SIZE, false)));
            case VIEW -> () -> namespace.storedViews().put(MOUNT, "split", "SELECT 1", List.of(), false);
            case TABLE -> () -> commit(tables -> tables.create(new StoredTable(tables.newId(), "boxes", 0, 0, List.of(),
                    List.of(tables.newId()), List.of(), List.of(), new byte[1])));
            case TABLE_SETTING -> () -> commit(tables -> tables.setLimit(1_000));
            case JOURNAL -> () -> namespace.journals().set(MOUNT, 0, 0);
            case STORAGE ->
                () -> namespace.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore("s3://blobs/m"));
            case TRASH -> () -> {
                fs.mkdir(directory, "old");
                fs.apply(new Mutation.RemoveSubtree(MOUNT, directory, FileName.of("old")));
            };
        };
        creation.run();
        // The completion of an index conflicts with an open transaction, such as that of a later kind.
        namespace.awaitIndexes();
        fs.awaitBackground();
        return directory;
    }

    private void commit(Consumer<TableWriter> change) {
        try (NamespaceTxn txn = namespace.begin()) {
            change.accept(txn.tables(MOUNT));
            txn.commit();
        }
    }

    private List<OwnedKind> kindsBelow(long directory) {
        return OwnedInventory.below(latest(), directory).stream().map(OwnedObjects::kind).toList();
    }

    private static List<OwnedKind> kinds(Predicate<OwnedKind> filter) {
        return Stream.of(OwnedKind.values()).filter(filter).toList();
    }

    @Test
    void everyKindOfRowDefinesAnOwnedKindOrIsExempt() {
        assertEquals(List.of(), kindsBelow(ROOT));
        kinds(_ -> true).forEach(this::create);
        Set<String> unlisted = new TreeSet<>();
        for (RowKind rows : RowKind.values()) {
            unlisted.add(rows.name());
            new OwnedRows(latest(), _ -> unlisted.remove(rows.name())).scan(rows);
        }
        assertEquals(new TreeSet<>(List.of(NO_OBJECTS.split(" ", -1))), unlisted,
                "add the new kind of row to OwnedKind and OwnedRows");
        assertEquals(kinds(_ -> true), kindsBelow(ROOT));
        assertEquals(kinds(OwnedKind::isOfDirectory), kindsBelow(top));
    }

    @Test
    void theRowOfAMountHasNoUnlistedField() {
        assertEquals("state schemaVersion registeredAtMillis retiredAtMillis scopes sessions owners indexes authorities"
                + " purged storage retiredIndexes options privateEntries sharesHistory",
                Stream.of(MountRecord.class.getRecordComponents()).map(field -> field.getName())
                        .collect(Collectors.joining(" ")),
                "add a new setting to OwnedKind and OwnedRows");
    }

    @Test
    void eachKindIsAttachedToItsOwnDirectoryOnly() {
        Attachments attachments = new Attachments(fs.runner);
        for (OwnedKind kind : OwnedKind.values()) {
            assertEquals(Set.of(), attachments.of(latest(), top));
            long directory = create(kind);
            Set<OwnedKind> found = new HashSet<>(attachments.of(latest(), directory));
            // A schedule may have taken its first snapshot.
            found.removeIf(other -> kind == OwnedKind.SCHEDULE && other == OwnedKind.SNAPSHOT);
            assertEquals(kind.isOfDirectory() ? Set.of(kind) : Set.of(), found);
            assertEquals(new DirectoryAttachments(kind.isOfDirectory() ? List.of(directory) : List.of(),
                    kind == OwnedKind.GRANT ? List.of(directory) : List.of()),
                    namespace.attachments(MOUNT, List.of(top, directory, 0L, -1L)));
        }
        assertEquals(Set.of(OwnedKind.DRAFT),
                attachments.of(latest(), namespace.drafts().list(MOUNT).getFirst().inode()));
    }

    @Test
    void theInventoryCountsAllObjectsAndNamesTheFirst() {
        for (int i = 0; i < OwnedObjects.MAX_NAMES + 2; i++) {
            namespace.snapshotSubtree(MOUNT, top, "s" + i);
        }
        namespace.createFixedSnapshot(MOUNT, top, "v1", "", "", false);
        String text = OwnedInventory.below(latest(), top).getFirst().describe();
        assertTrue(text.startsWith("23 snapshots (v1 on /top, s0 on /top, ") && text.endsWith(" and 3 more)"), text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SYSTEM)
    void aPurgeKeepsTheKindsThatTheListStates(boolean ofMount) {
        kinds(_ -> true).forEach(this::create);
        if (ofMount) {
            namespace.retireMount(MOUNT);
            namespace.purgeMount(MOUNT);
        } else {
            CallContext.current().withEra(namespace.authorities(MOUNT).getFirst().era())
                    .call(() -> fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("top"))));
            namespace.readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 10, 0).entries()
                    .forEach(entry -> fs.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.TRASH_INODE, entry.name())));
        }
        namespace.awaitReclaimed();
        // A start runs the periodic sweeps at once.
        fs.reopen();
        Await.until("the purge", () -> kindsBelow(ROOT).equals(kinds(kind -> kind.survivesPurge(ofMount))));
    }
}
