package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.TableWriter.Write;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The storage of permanent tables. Table {@code t} has a unique index on the value, and one sequence. */
class StoredTablesTest {
    private static final TableCodec CODEC = (_, _) -> (key, value) -> List.of(new TableCodec.Entry(value, key));

    private NamespaceUnderTest fs;
    private StoredTable t;

    private void open(Deployment deployment) {
        fs = deployment.open();
        t = commit(tables -> create(tables, "t"));
    }

    @AfterEach
    void close() {
        if (fs != null) {
            try (NamespaceUnderTest _ = fs) {
                assertEquals(List.of(), findings());
            }
        }
    }

    private List<Finding> findings() {
        List<Finding> found = new ArrayList<>();
        Fsck.check(fs.runner, CODEC, fs.runner.latest(), found::add);
        return found;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static StoredTable create(TableWriter tables, String name) {
        return tables.create(new StoredTable(tables.newId(), name, 0, 0, List.of(),
                List.of(tables.newId(), tables.newId()), List.of(tables.newId()), List.of(name + "_index"),
                bytes("v1")));
    }

    private static StoredTable changed(StoredTable table, String name, List<Long> spaces) {
        return new StoredTable(table.id(), name, 0, 0, List.of(), spaces, table.sequences(), table.otherNames(),
                bytes("v2"));
    }

    private static StoredTable truncate(TableWriter tables, StoredTable table) {
        return tables.truncate(changed(table, table.name(), List.of(tables.newId(), tables.newId())));
    }

    /** Inserts a row of {@code 2 * (key + value)} bytes with its index entry. */
    private static void insert(TableWriter tables, StoredTable table, String key, String value) {
        tables.write(table, table.rowSpace(), List.of(new Write(bytes(key), null, bytes(value))));
        tables.write(table, table.spaces().get(1), List.of(new Write(bytes(value), null, bytes(key))));
    }

    private static void delete(TableWriter tables, StoredTable table, String key, String value) {
        tables.write(table, table.rowSpace(), List.of(new Write(bytes(key), bytes(value), null)));
        tables.write(table, table.spaces().get(1), List.of(new Write(bytes(value), bytes(key), null)));
    }

    private <T> T commit(Function<TableWriter, T> body) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            T result = body.apply(txn.tables(MOUNT));
            txn.commit();
            return result;
        }
    }

    private void run(Consumer<TableWriter> body) {
        commit(tables -> {
            body.accept(tables);
            return null;
        });
    }

    private NamespaceTxn begin(Consumer<TableWriter> body) {
        NamespaceTxn txn = fs.namespace().begin();
        body.accept(txn.tables(MOUNT));
        return txn;
    }

    private static String scan(TableReader tables, StoredTable table, String from, String to, boolean reverse) {
        List<String> rows = new ArrayList<>();
        try (TableReader.Cursor cursor = tables.scan(table, table.rowSpace(), from == null ? null : bytes(from),
                to == null ? null : bytes(to), reverse)) {
            while (cursor.next()) {
                rows.add(new String(cursor.key(), UTF_8) + new String(cursor.value(), UTF_8));
            }
        }
        return String.join(" ", rows);
    }

    private String rows(String name, long version) {
        try (NamespaceView view = fs.namespace().view(version)) {
            return scan(view.tables(MOUNT), view.tables(MOUNT).find(name), null, null, false);
        }
    }

    private boolean hasRows(byte[] prefix) {
        return PrefixScan.firstKey(fs.runner.latest(), prefix) != null;
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void aTableIsCreatedAndFilledInOneTransactionWithFiles(Deployment deployment) {
        open(deployment);
        try (NamespaceTxn txn = fs.namespace().begin()) {
            TableWriter tables = txn.tables(MOUNT);
            StoredTable u = create(tables, "u");
            txn.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("f"), NewInode.file(0644)));
            insert(tables, u, "b", "2");
            int mark = txn.mark();
            insert(tables, u, "x", "9");
            create(tables, "undone");
            txn.rollbackTo(mark);
            insert(tables, u, "a", "1");
            try (NamespaceView frozen = txn.frozenView()) {
                insert(tables, u, "c", "3");
                assertEquals("a1 b2", scan(frozen.withoutTrash().tables(MOUNT), u, null, null, false));
            }
            assertEquals("c3 b2", scan(tables, u, "b", null, true));
            assertEquals("a1 b2", scan(tables, u, null, "c", false));
            assertEquals("", scan(tables, u, "c", "a", false));
            assertEquals(new TableReader.Size(3, List.of(6L, 6L)), tables.size(u));
            assertEquals(List.of("t", "u"), tables.list().stream().map(StoredTable::name).toList());
            assertEquals(u.id(), tables.findByOtherName("u_index").id());
            assertNull(commit(other -> other.find("u")));
            txn.commit();
        }
        fs.crash();
        assertEquals("a1 b2 c3", rows("u", 0));
        assertEquals(new TableReader.Usage(12, 0), commit(TableWriter::usage));
        assertNotNull(fs.namespace().lookup(MOUNT, ROOT, FileName.of("f"), 0));
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void writersConflictOnlyOnTheirKeys(Deployment deployment) {
        open(deployment);
        try (NamespaceTxn first = begin(tables -> insert(tables, t, "a", "1"));
                NamespaceTxn second = begin(tables -> insert(tables, t, "b", "2"));
                NamespaceTxn sameKey = begin(tables -> insert(tables, t, "a", "3"));
                NamespaceTxn sameValue = begin(tables -> insert(tables, t, "d", "2"))) {
            run(tables -> tables.setAccess(t, 7, List.of()));
            first.commit();
            second.commit();
            assertEquals(Reason.CONFLICT, refusal(sameKey::commit));
            assertEquals(Reason.CONFLICT, refusal(sameValue::commit));
        }
        assertEquals("a1 b2", rows("t", 0));
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void ofAWriterAndAChangeOfTheDefinitionOnlyTheFirstCommits(Deployment deployment) {
        open(deployment);
        for (boolean moves : List.of(false, true)) {
            for (boolean writerFirst : List.of(false, true)) {
                StoredTable table = commit(tables -> create(tables, "t" + moves + writerFirst));
                try (NamespaceTxn writer = begin(tables -> insert(tables, table, "a", "1"));
                        NamespaceTxn ddl = begin(
                                tables -> tables.alter(changed(table, table.name(), table.spaces())))) {
                    (writerFirst ? writer : ddl).commit();
                    NamespaceTxn last = writerFirst ? ddl : writer;
                    assertEquals(Reason.CONFLICT, refusal(() -> {
                        if (moves) {
                            last.restartAt(last.mark());
                        }
                        last.commit();
                    }));
                }
                assertEquals(writerFirst ? "a1" : "", rows(table.name(), 0));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void theLimitHoldsForConcurrentWritersThatDoNotConflict(Deployment deployment) {
        open(deployment);
        try (NamespaceTxn first = begin(tables -> insert(tables, t, "a", "1"));
                NamespaceTxn second = begin(tables -> insert(tables, t, "b", "2"));
                NamespaceTxn third = begin(tables -> insert(tables, t, "c", "3"))) {
            run(tables -> tables.setLimit(9));
            first.commit();
            second.commit();
            assertEquals(Reason.QUOTA_EXCEEDED, refusal(third::commit));
        }
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> run(tables -> insert(tables, t, "c", "3"))));
        run(tables -> tables.setLimit(1));
        run(tables -> {
            delete(tables, t, "a", "1");
            insert(tables, t, "c", "3");
        });
        assertEquals(new TableReader.Usage(8, 1), commit(TableWriter::usage));
        run(tables -> insert(tables, truncate(tables, t), "d", "4"));
        run(tables -> tables.setLimit(0));
        assertEquals(new TableReader.Usage(4, 0), commit(TableWriter::usage));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> run(tables -> tables.setLimit(-1))));
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void sequencesAndIdsNeverRepeat(Deployment deployment) {
        open(deployment);
        Set<Long> values = new HashSet<>();
        Set<Long> ids = new HashSet<>(t.spaces());
        for (int round = 0; round < 12; round++) {
            int count = 1 + 9 * round;
            begin(tables -> {
                LongStream.of(tables.nextValues(t, t.sequences().getFirst(), count))
                        .forEach(value -> assertTrue(values.add(value), "repeated " + value));
                assertTrue(ids.add(tables.newId()));
            }).close();
            if (round % 4 == 3) {
                fs.crash();
            }
        }
        long reserved = commit(tables -> tables.reservedValues(t, t.sequences().getFirst()));
        assertTrue(values.stream().allMatch(value -> value < reserved));
        StoredTable u = commit(tables -> {
            StoredTable created = create(tables, "u");
            assertEquals(2, tables.nextValues(created, created.sequences().getFirst(), 3)[2]);
            return created;
        });
        assertEquals(3L, (long) commit(tables -> tables.nextValues(u, u.sequences().getFirst(), 1)[0]));
    }

    @ParameterizedTest
    @EnumSource(names = {"KV", "POSTGRES"})
    @Tag(Tier.SYSTEM_CASES)
    void snapshotsKeepWhatTruncateAndDropDeleteInTheBackground(TestStore store) {
        fs = store.namespace();
        t = commit(tables -> create(tables, "t"));
        run(tables -> insert(tables, t, "a", "1"));
        long fixed = fs.namespace().createFixedSnapshot(MOUNT, fs.mkdir(ROOT, "d"), "v1", "", "", false).readVersion();
        run(tables -> IntStream.range(10_000, 13_000).forEach(i -> insert(tables, t, "k" + i, "v" + i)));
        StoredTable emptied = commit(tables -> tables.alter(changed(truncate(tables, t), "renamed",
                tables.find("t").spaces())));
        run(tables -> insert(tables, emptied, "b", "2"));
        long plain = fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion();
        run(tables -> tables.drop(emptied));
        fs.reopen();
        fs.awaitBackground();
        assertFalse(hasRows(TableKeys.dataPrefix(1)));
        assertFalse(hasRows(TableKeys.part(1, TableKeys.DROPPED)));
        store.collect(fs);
        assertEquals("a1", rows("t", fixed));
        assertEquals("b2", rows("renamed", plain));
        try (NamespaceView view = fs.namespace().view(fixed)) {
            assertEquals("v1", new String(view.tables(MOUNT).find("t").definition(), UTF_8));
            assertNull(view.tables(MOUNT).latest(t));
        }
    }

    @Test
    void aSpilledTransactionRollsBackToAnySavepoint() {
        fs = NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 4_000));
        t = commit(tables -> create(tables, "t"));
        try (NamespaceTxn txn = fs.namespace().begin()) {
            TableWriter tables = txn.tables(MOUNT);
            List<Integer> marks = new ArrayList<>();
            for (int i = 1_000; i < 4_000; i++) {
                if (i % 250 == 7) {
                    marks.add(txn.mark());
                }
                insert(tables, t, "k".repeat(200) + i, "v" + i);
            }
            for (int kept : List.of(11, 7, 6, 1)) {
                txn.rollbackTo(marks.get(kept));
                assertEquals(7 + 250 * kept, tables.size(t).rows());
            }
            txn.commit();
        }
        assertEquals(257, rows("t", 0).split(" ", -1).length);
    }

    @Test
    void aPurgeDeletesTheTablesOfARetiredMount() {
        open(Deployment.SINGLE_SERVER);
        run(tables -> insert(tables, t, "a", "1"));
        try (NamespaceTxn late = begin(tables -> insert(tables, t, "b", "2"))) {
            fs.namespace().retireMount(MOUNT);
            assertEquals(Reason.CONFLICT, refusal(late::commit));
        }
        assertEquals(Reason.MOUNT_RETIRED, refusal(() -> run(tables -> insert(tables, t, "b", "2"))));
        assertEquals("a1", rows("t", 0));
        fs.namespace().purgeMount(MOUNT);
        fs.awaitBackground();
        assertFalse(hasRows(TableKeys.dataPrefix(1)) || hasRows(TableKeys.catalogPrefix(1)));
    }

    @Test
    void tablesIndexesAndViewsShareTheirNames() {
        open(Deployment.SINGLE_SERVER);
        Consumer<String> view = name -> fs.namespace().storedViews().put(MOUNT, name, "SELECT 1", List.of(), true);
        view.accept("v");
        for (String name : List.of("t", "t_index", "v")) {
            assertEquals(Reason.ALREADY_EXISTS, refusal(() -> commit(tables -> create(tables, name))));
        }
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> view.accept("t")));
        try (NamespaceTxn table = begin(tables -> create(tables, "a"));
                NamespaceTxn other = begin(tables -> create(tables, "b"))) {
            view.accept("a");
            commit(tables -> create(tables, "b"));
            assertEquals(Reason.CONFLICT, refusal(table::commit));
            assertEquals(Reason.CONFLICT, refusal(other::commit));
        }
        assertEquals(Reason.INVALID_NAME, refusal(() -> commit(tables -> create(tables, "x".repeat(256)))));
        assertEquals(Reason.TOO_LARGE, refusal(() -> run(tables -> insert(tables, t, "x".repeat(2_701), "1"))));
    }

    @Test
    void locksOrderWritersAndChangesOfTheDefinition() {
        open(Deployment.SINGLE_SERVER);
        List<byte[]> keys = List.of(bytes("a"), bytes("b"));
        try (NamespaceTxn writer = begin(_ -> {});
                NamespaceTxn other = begin(_ -> {});
                NamespaceTxn ddl = begin(_ -> {});
                NamespaceTxn late = begin(_ -> {})) {
            int unlocked = other.mark();
            assertEquals(Outcome.LOCKED, writer.tables(MOUNT).lockTable(t, Mode.WRITE, Policy.NOWAIT));
            assertEquals(Outcome.LOCKED, other.tables(MOUNT).lockTable(t, Mode.WRITE, Policy.NOWAIT));
            assertEquals(Outcome.BUSY, ddl.tables(MOUNT).lockTable(t, Mode.EXCLUSIVE, Policy.NOWAIT));
            assertEquals(List.of(Outcome.LOCKED),
                    writer.tables(MOUNT).lockKeys(t, t.rowSpace(), keys, Mode.EXCLUSIVE, Policy.SKIP, 1));
            assertEquals(List.of(Outcome.BUSY, Outcome.LOCKED),
                    other.tables(MOUNT).lockKeys(t, t.rowSpace(), keys, Mode.EXCLUSIVE, Policy.SKIP, 1));
            insert(writer.tables(MOUNT), t, "a", "1");
            writer.commit();
            assertEquals(List.of(Outcome.CHANGED, Outcome.LOCKED),
                    other.tables(MOUNT).lockKeys(t, t.rowSpace(), keys, Mode.EXCLUSIVE, Policy.NOWAIT, 2));
            other.rollbackTo(unlocked);
            assertEquals(Outcome.CHANGED, ddl.tables(MOUNT).lockTable(t, Mode.EXCLUSIVE, Policy.NOWAIT));
            ddl.restartAt(ddl.mark());
            assertEquals(Outcome.LOCKED, ddl.tables(MOUNT).lockTable(t, Mode.EXCLUSIVE, Policy.NOWAIT));
            assertEquals(Outcome.BUSY, late.tables(MOUNT).lockTable(t, Mode.WRITE, Policy.NOWAIT));
            truncate(ddl.tables(MOUNT), t);
            ddl.commit();
            assertEquals(Outcome.CHANGED, late.tables(MOUNT).lockTable(t, Mode.WRITE, Policy.NOWAIT));
        }
    }

    @Test
    void watchesAndTheJournalIgnoreTables() {
        open(Deployment.STAGED);
        fs.namespace().journals().set(MOUNT, 0, 0);
        long start = fs.runner.readVersion();
        try (Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, ROOT, 0);
                NamespaceView before = fs.namespace().view(0)) {
            run(tables -> insert(tables, t, "a", "1"));
            run(tables -> truncate(tables, t));
            fs.awaitBackground();
            fs.file(ROOT, "f");
            assertEquals("f", watch.next(0).name().toString());
            assertNull(watch.next(0));
            try (var differences = fs.namespace().diff(MOUNT, ROOT, before.version(), fs.runner.readVersion(),
                    _ -> {})) {
                assertNotNull(differences.next());
            }
        }
        try (NamespaceView view = fs.namespace().view(0);
                var changes = view.journals().scan(MOUNT, JournalQuery.afterVersion(start), () -> {})) {
            assertEquals(JournalEntry.Kind.CREATE, changes.next().kind());
            assertNull(changes.next());
        }
    }

    @Test
    void everyVersionIsReadWithTheLatestGrants() {
        open(Deployment.SINGLE_SERVER);
        fs.namespace().users().create("root", null, true);
        long id = fs.namespace().users().create("ann", null, false).id();
        fs.namespace().users().grant("ann", MOUNT, ROOT, Privilege.WRITE);
        LocalNamespace ann = new AccessControl(fs.namespace(), false).as("ann");
        try (NamespaceTxn txn = ann.begin()) {
            TableWriter tables = txn.tables(MOUNT);
            assertEquals(List.of(), tables.list());
            for (Runnable call : List.<Runnable>of(() -> create(tables, "u"), () -> insert(tables, t, "a", "1"),
                    () -> scan(tables, t, null, null, false), () -> tables.drop(t), () -> tables.size(t), tables::usage,
                    () -> tables.setLimit(1), () -> tables.setCreators(List.of(id)),
                    () -> tables.setAccess(t, id, List.of()), () -> truncate(tables, t))) {
                assertEquals(Reason.NOT_PERMITTED, refusal(call));
            }
        }
        run(tables -> tables.setAccess(t, 0, List.of(new StoredTable.Access(id, StoredTable.SELECT))));
        try (NamespaceView granted = ann.view(0)) {
            assertEquals(StoredTable.SELECT, granted.tables(MOUNT).privileges(t));
            run(tables -> {
                tables.setAccess(tables.alter(changed(t, "renamed", t.spaces())), 0, List.of());
                tables.setCreators(List.of(id));
            });
            assertNull(granted.tables(MOUNT).find("t"));
        }
        try (NamespaceTxn txn = ann.begin()) {
            StoredTable own = create(txn.tables(MOUNT), "own");
            insert(txn.tables(MOUNT), own, "a", "1");
            assertEquals(Reason.NOT_PERMITTED, refusal(() -> txn.tables(MOUNT).setAccess(own, id + 1, List.of())));
            assertEquals(id, own.owner());
            txn.commit();
        }
        assertEquals(Reason.NOT_EMPTY, refusal(() -> fs.namespace().users().drop("ann")));
    }

    @Test
    void fsckFindsDamagedTables() {
        open(Deployment.SINGLE_SERVER);
        run(tables -> insert(tables, t, "a", "1"));
        byte[] entry = Bytes.concat(TableKeys.data(1, t.spaces().get(1)), bytes("1"));
        assertEquals(List.of(Finding.Kind.INDEX), findingsWith(txn -> txn.put(entry, bytes("b"))));
        assertEquals(List.of(Finding.Kind.INDEX, Finding.Kind.USAGE, Finding.Kind.USAGE),
                findingsWith(txn -> txn.delete(entry)));
        assertEquals(List.of(Finding.Kind.STRAY_ROW), findingsWith(txn -> txn.put(TableKeys.data(1, 999), bytes("x"))));
        assertEquals(List.of(Finding.Kind.TABLE), findingsWith(txn -> txn.delete(TableKeys.byId(1, t.id()))));
        assertEquals(List.of(Finding.Kind.TABLE),
                findingsWith(txn -> txn.delete(TableKeys.data(1, t.sequences().getFirst()))));
        assertTrue(findingsWith(txn -> txn.put(TableKeys.name(1, "t"), bytes("x"))).contains(Finding.Kind.DAMAGED_ROW));
        assertTrue(findingsWith(txn -> txn.delete(TableKeys.part(1, TableKeys.IDS)))
                .contains(Finding.Kind.NUMBER_ABOVE_FENCE));
    }

    private List<Finding.Kind> findingsWith(Consumer<Txn> damage) {
        try (Txn txn = fs.runner.begin()) {
            damage.accept(txn);
            List<Finding.Kind> kinds = new ArrayList<>();
            Fsck.check(fs.runner, CODEC, txn, finding -> kinds.add(finding.kind()));
            return kinds;
        }
    }

    @Test
    void aRestoredTableAppearsWholeAndOnlyInAMountWithoutTables() {
        open(Deployment.SINGLE_SERVER);
        Namespace namespace = fs.namespace();
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> namespace.restoreTables(MOUNT, new TableRestore.Begin(99))));
        namespace.registerMount("copy");
        TableRestore row = new TableRestore.Entries(t.rowSpace(),
                List.of(new TableCodec.Entry(bytes("a"), bytes("1"))));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> namespace.restoreTables("copy", row)));
        namespace.restoreTables("copy", new TableRestore.Begin(99));
        namespace.restoreTables("copy", row);
        assertEquals(List.of(Finding.Kind.TABLE), findings().stream().map(Finding::kind).toList());
        namespace.restoreTables("copy",
                new TableRestore.Entries(t.spaces().get(1), List.of(new TableCodec.Entry(bytes("1"), bytes("a")))));
        assertEquals(List.of("gone"), namespace.restoreTables("copy", new TableRestore.Publish(t,
                new TableReader.Size(1, List.of(2L, 2L)), List.of(40L), "gone", Map.of("public", StoredTable.SELECT))));
        namespace.restoreTables("copy", new TableRestore.Finish(3, List.of()));
        try (NamespaceTxn txn = fs.namespace().begin()) {
            TableWriter tables = txn.tables("copy");
            assertEquals("a1", scan(tables, tables.find("t"), null, null, false));
            assertEquals(new TableReader.Usage(4, 3), tables.usage());
            assertEquals(40, tables.nextValues(t, t.sequences().getFirst(), 1)[0]);
            assertEquals(99, tables.newId());
        }
    }
}
