package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.exec.support.Limits;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.Tier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of merges and restores of a deduplicated tree, which must be linear in the number of names of a file. */
@Tag(Tier.INTEGRATION)
class HardLinkCostTest {
    private static final int NAMES = 400;
    private static final int MAX_ROWS_PER_NAME = 30;

    private final AtomicLong scannedRows = new AtomicLong();
    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                @Override
                public View viewAt(long version) {
                    return counting(View.class, super.viewAt(version));
                }

                @Override
                public View latest() {
                    return counting(View.class, super.latest());
                }

                @Override
                public Txn begin() {
                    return counting(Txn.class, super.begin());
                }
            });
    private final long origin = fs.mkdir(ROOT, "ds");
    private final long directory = fs.mkdir(origin, "d");
    private final long file = fs.file(directory, "0");

    /** Counts the rows of each scan beyond those that every new link reads for its events. */
    private <T> T counting(Class<T> type, T target) {
        AtomicLong position = new AtomicLong();
        return type.cast(
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
                    scannedRows.addAndGet(
                            method.getName().equals("next") && position.incrementAndGet() > Limits.MAX_NAMES_TOLD + 1
                                    ? 1
                                    : 0);
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof View.Rows rows ? counting(View.Rows.class, rows) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @BeforeEach
    void link() {
        IntStream.range(1, NAMES).forEach(i -> fs.link(file, directory, Integer.toString(i)));
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private void assertLinear(Runnable operation) {
        scannedRows.set(0);
        operation.run();
        assertTrue(scannedRows.get() < NAMES * MAX_ROWS_PER_NAME, scannedRows + " rows");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMergeReadsTheNamesOnce(boolean isRemovedInOrigin) {
        Drafts drafts = fs.namespace().drafts();
        long draft = drafts.create(MOUNT, origin, 0, ROOT, FileName.of("work"), _ -> {}).inode();
        fs.rename(draft, "d", draft, "e");
        if (isRemovedInOrigin) {
            fs.rename(origin, "d", ROOT, "outside");
        }
        assertLinear(() -> assertEquals(!isRemovedInOrigin,
                drafts.merge(MOUNT, draft, MergeOptions.DEFAULT, _ -> {}).merged()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreReadsTheNamesOnce(boolean usesTrash) {
        long version = fs.namespace().readVersion();
        for (int i = usesTrash ? 0 : 1; i < NAMES; i++) {
            FileName name = FileName.of(Integer.toString(i));
            fs.apply(usesTrash
                    ? new Mutation.RemoveSubtree(MOUNT, directory, name)
                    : new Mutation.Unlink(MOUNT, directory, name));
        }
        assertLinear(
                () -> fs.namespace().restoreSubtree(MOUNT, origin, version, RestoreResult.Missing.REFUSE, _ -> {}));
        assertEquals(NAMES, PlainTree.read(fs.namespace(), directory, 0).list().values().stream()
                .filter(node -> node.type() == FileType.FILE).count());
    }
}
