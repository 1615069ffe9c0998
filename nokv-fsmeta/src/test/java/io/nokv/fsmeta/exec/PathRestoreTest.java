package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of the restore of a path. {@link PathRestoreModelTest} checks its results. */
class PathRestoreTest {
    private volatile boolean isUpgraded = true;
    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                @Override
                public @Nullable String pendingUpgrade(int format) {
                    return isUpgraded || format < 10 ? null : "a node runs 0.9.0";
                }
            });
    private final long run = fs.mkdir(ROOT, "run");

    @AfterEach
    void close() {
        fs.close();
    }

    private PathRestore.Result restore(long version, Missing missing, int atOnce, LongConsumer progress) {
        return fs.namespace().restorePath(MOUNT,
                PathRestore.resolve(fs.namespace(), MOUNT, "/run".getBytes(UTF_8), null, version, true, missing),
                atOnce,
                progress);
    }

    private void fill(long directory, String prefix, int files) {
        fs.namespace().transact(IntStream.range(0, files)
                .mapToObj(i -> new Mutation.Create(MOUNT, directory, FileName.of(prefix + i), NewInode.file(0644)))
                .toList(), null);
    }

    private long replace() {
        fs.rename(ROOT, "run", ROOT, "final");
        return fs.mkdir(ROOT, "run");
    }

    private long files(long directory) {
        return fs.namespace().du(MOUNT, directory, 0).files();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacedDirectoryIsRestoredInBatchesOnlyIfEveryNodeCanResumeTheJob(boolean upgraded) {
        isUpgraded = upgraded;
        fill(run, "f", 20);
        long version = fs.namespace().readVersion();
        long successor = replace();
        Set<Long> committed = new HashSet<>();
        restore(version, Missing.RECREATE, 4, _ -> committed.add(files(successor)));
        committed.removeAll(Set.of(0L, 20L));
        assertEquals(upgraded, !committed.isEmpty(), committed::toString);
        assertEquals(List.of(20L, 20L), List.of(files(run), files(successor)));
    }

    @Test
    void aFullReplacementFreesItsQuotaFirst() {
        // More files than one batch can hold.
        int count = 8_500;
        fill(run, "a", count / 2);
        fill(run, "b", count / 2);
        long version = fs.namespace().readVersion();
        long successor = replace();
        fill(successor, "y", count / 2);
        fill(successor, "z", count / 2);
        fs.namespace().setQuota(MOUNT, successor, 0, count + 1);
        assertEquals(count, restore(version, Missing.RECREATE, 4_000, _ -> {}).missing());
        assertEquals(count, files(successor));
        assertEquals(FileName.of("a0"), fs.namespace().readDir(MOUNT, successor, null, 1, 0).items().getFirst().name());
    }

    @Test
    void aFileWithoutContentThatIsInUseElsewhereIsMissing() {
        long file = fs.file(run, "f", 3);
        long version = fs.namespace().readVersion();
        long successor = replace();
        fs.file(successor, "new");
        assertEquals(Reason.NOT_FOUND, refusal(() -> restore(version, Missing.REFUSE, 4_000, _ -> {})));
        assertEquals(1, files(successor));
        assertEquals(1, restore(version, Missing.SKIP, 4_000, _ -> {}).missing());
        assertEquals(0, files(successor));
        restore(version, Missing.RECREATE, 4_000, _ -> {});
        assertNotEquals(file, fs.namespace().lookup(MOUNT, successor, FileName.of("f"), 0).inode());
        assertEquals(file, fs.namespace().lookup(MOUNT, run, FileName.of("f"), 0).inode());
    }

    @Test
    void aFileReturnsFromTheEntryThatHasTakenItsPath() {
        long file = fs.file(run, "f", 3);
        long inDirectory = fs.namespace().readVersion();
        fs.rename(run, "f", ROOT, "f");
        fs.rmdir(ROOT, "run");
        fs.rename(ROOT, "f", ROOT, "run");
        long atPath = fs.namespace().readVersion();
        restore(inDirectory, Missing.REFUSE, 4_000, _ -> {});
        assertEquals(file, fs.namespace().lookupPath(MOUNT, "/run/f".getBytes(UTF_8), false, 0).inode());
        restore(atPath, Missing.REFUSE, 4_000, _ -> {});
        assertEquals(file, fs.namespace().lookup(MOUNT, ROOT, FileName.of("run"), 0).inode());
    }

    @Test
    void aFileWithoutContentGetsItsLinkBackUnlessItHasChanged() {
        long file = fs.file(run, "f", 3);
        fs.link(file, ROOT, "outside");
        long version = fs.namespace().readVersion();
        fs.unlink(run, "f");
        assertEquals(0, restore(version, Missing.REFUSE, 4_000, _ -> {}).missing());
        assertEquals(2, fs.stat(file).linkCount());
        fs.resize(file, 9);
        assertEquals(Reason.NOT_FOUND, refusal(() -> restore(version, Missing.REFUSE, 4_000, _ -> {})));
        restore(version, Missing.SKIP, 4_000, _ -> {});
        assertEquals(9, fs.stat(file).size());
    }
}
