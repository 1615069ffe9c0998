package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.View;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read by the label of a fixed snapshot does not scan the other labels, and still follows their changes. */
final class LabelCostTest {
    private static final int LABELS = 100;

    private final Thread caller = Thread.currentThread();
    private int scannedRows;

    private View counted(View view) {
        return new ForwardingView() {
            @Override
            protected View delegate() {
                return view;
            }

            @Override
            public Rows scan(byte[] from, byte[] to, boolean reverse) {
                try (Rows rows = view.scan(from, to, reverse)) {
                    while (Thread.currentThread().equals(caller) && rows.next()) {
                        scannedRows++;
                    }
                }
                return view.scan(from, to, reverse);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "ann"})
    void aLabelIsFoundWithoutReadingTheOthers(String user) {
        try (SqlUnderTest sql = new SqlUnderTest(
                NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                    @Override
                    public View viewAt(long version) {
                        return counted(super.viewAt(version));
                    }

                    @Override
                    public View latest() {
                        return counted(super.latest());
                    }
                }))) {
            Namespace all = sql.fs.namespace();
            long data = sql.fs.mkdir(ROOT, "data");
            long first = sql.fs.mkdir(data, "first");
            long second = sql.fs.mkdir(data, "second");
            sql.update("CREATE USER root SUPERUSER");
            sql.update("CREATE USER ann");
            sql.update("GRANT ALL ON DIRECTORY '/data' TO ann");
            long version = 0;
            for (int i = 1; i <= LABELS; i++) {
                version = all.createFixedSnapshot(MOUNT, first, "v" + i, "", "", false).readVersion();
            }
            Namespace reader = new AccessControl(sql.fs.namespace(), false).as(user);
            EntryPath path = EntryPath.of("/data/first");
            String label = "v" + LABELS;
            reader.resolvePath(MOUNT, "v1", path);

            scannedRows = 0;
            assertEquals(version, reader.resolvePath(MOUNT, label, path).version());
            assertEquals(version, reader.resolveVersion(MOUNT, label, null).version());
            assertTrue(scannedRows < LABELS / 10, scannedRows + " rows");

            long ordinary = all.snapshotSubtree(MOUNT, second, label).readVersion();
            assertEquals(ordinary, reader.resolvePath(MOUNT, label, EntryPath.of("/data/second")).version());
            all.retireSnapshot(MOUNT, first, reader.resolveVersion(MOUNT, "v1", null).version(), true);
            assertEquals(Reason.SNAPSHOT_NOT_FOUND,
                    NamespaceUnderTest.refusal(() -> reader.resolveVersion(MOUNT, "v1", null)));
        }
    }
}
