package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.exec.mount.SkippedNumbers;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The steps of a partial restore in each type of store. */
@Tag(Tier.SYSTEM_CASES)
class MountRestoreTest {
    private static final byte[] FENCE = new GroupFenceRecord(100, 0, 0, 0, 0).encode();
    private static final MountRestore BEGIN = new MountRestore.Begin("backup", FENCE, 50);
    private static final long DIRECTORY = Inodes.directory(7);

    private static Mutation create(long parent, String name, long number) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name),
                (Inodes.mayBeDirectory(number) ? NewInode.directory(0755) : NewInode.file(0644)).withNumber(number));
    }

    private static List<Finding.Kind> findings(NamespaceUnderTest fs) {
        List<Finding.Kind> found = new ArrayList<>();
        Fsck.check(fs.runner, (_, _) -> (_, _) -> List.of(), fs.runner.latest(), finding -> found.add(finding.kind()));
        return found;
    }

    @ParameterizedTest
    @EnumSource(Deployment.class)
    void reservedNumbersAreKeptAcrossACrashAndNeverIssued(Deployment deployment) {
        try (NamespaceUnderTest fs = deployment.open()) {
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.apply(create(ROOT, "d", DIRECTORY))));
            try (NamespaceTxn abandoned = fs.namespace().begin()) {
                abandoned.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("f"), NewInode.file(0644)));
            }
            assertTrue(fs.namespace().restoreMount(MOUNT, BEGIN).number() > 0);
            assertTrue(fs.file(ROOT, "concurrent") > ROOT + SkippedNumbers.MARGIN);
            // These files were moved out of a directory that is restored later.
            fs.namespace().transact(IntStream.range(1, 40).mapToObj(i -> create(ROOT, "f" + i, DIRECTORY + i)).toList(),
                    null);
            fs.crash();
            assertTrue(fs.namespace().restoreMount(MOUNT, BEGIN).number() > 0);
            assertEquals(DIRECTORY, fs.apply(create(ROOT, "d", DIRECTORY)).entry().inode());
            assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fs.apply(create(ROOT, "twice", DIRECTORY + 1))));
            assertThrows(NamespaceException.class, () -> fs.namespace()
                    .transact(IntStream.range(1, 40).mapToObj(i -> create(DIRECTORY, "f" + i, DIRECTORY + i)).toList(),
                            null));
            for (long outside : List.of(-5L, ROOT, Inodes.directory(100), Inodes.directory(8) - 1, Inodes.TRASH)) {
                assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.apply(create(ROOT, "x", outside))));
            }
            fs.namespace().restoreMount(MOUNT, new MountRestore.Finish());
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.apply(create(ROOT, "late", ROOT + 1))));
            assertEquals(0, fs.namespace().restoreMount(MOUNT, BEGIN).number());
            assertTrue(fs.file(DIRECTORY, "new") > DIRECTORY + SkippedNumbers.MARGIN);
            assertEquals(Inodes.ROOT_GROUP, Inodes.group(fs.file(ROOT, "new")));
            assertTrue(Inodes.group(fs.mkdir(ROOT, "more")) >= 100);
            assertEquals(List.of(), findings(fs));
        }
    }

    @Test
    void onlyASuperuserChoosesNumbersAndAFullGroupIsLeft() {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            for (byte[] fence : List.of(new byte[3], new GroupFenceRecord(100, 2, 2, 20, 0).encode())) {
                assertEquals(Reason.INVALID_ARGUMENT,
                        refusal(() -> fs.namespace().restoreMount(MOUNT, new MountRestore.Begin("", fence, 1))));
            }
            fs.namespace().restoreMount(MOUNT, new MountRestore.Begin("", FENCE, 1 << Inodes.SEQ_BITS));
            fs.namespace().users().create("root", null, true, true);
            fs.namespace().users().create("ada", null, false, true);
            fs.namespace().users().grant("ada", MOUNT, ROOT, Privilege.WRITE);
            AccessControl access = new AccessControl(fs.namespace(), false);
            assertEquals(Reason.NOT_PERMITTED,
                    refusal(() -> access.as("ada").apply(create(ROOT, "d", DIRECTORY), null)));
            assertEquals(Reason.NOT_PERMITTED, refusal(() -> access.as("ada")
                    .transact(IntStream.range(1, 9).mapToObj(i -> create(ROOT, "f" + i, ROOT + i)).toList(), null)));
            access.as("root").apply(create(ROOT, "d", DIRECTORY), null);
            assertTrue(Inodes.group(fs.file(DIRECTORY, "new")) >= 100);
            assertEquals(List.of(), findings(fs));
        }
    }

    @ParameterizedTest
    @EnumSource(Deployment.class)
    void theNextRestoreDeletesAnIncompleteTable(Deployment deployment) {
        try (NamespaceUnderTest fs = deployment.open()) {
            long id = fs.namespace().restoreMount(MOUNT, new MountRestore.ReserveTableIds(6)).number();
            List<TableCodec.Entry> rows = List.of(new TableCodec.Entry(new byte[1], new byte[1]));
            fs.namespace().restoreTables(MOUNT, new TableRestore.Entries(id + 2, rows));
            fs.namespace().restoreTables(MOUNT, new TableRestore.Publish(
                    new StoredTable(id, "complete", id + 1, 0, List.of(), List.of(id + 2), List.of(), List.of(),
                            new byte[1]),
                    new TableReader.Size(1, List.of(2L)), List.of(), "", Map.of()));
            TableRestore incomplete = new TableRestore.Entries(id + 5, rows);
            fs.namespace().restoreTables(MOUNT, incomplete);
            fs.crash();
            assertEquals(List.of(Finding.Kind.TABLE), findings(fs));
            assertEquals(id + 6, fs.namespace().restoreMount(MOUNT, new MountRestore.ReserveTableIds(3)).number());
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.namespace().restoreTables(MOUNT, incomplete)));
            fs.namespace().restoreTables(MOUNT, new TableRestore.Entries(id + 8, rows));
            fs.namespace().restoreTables(MOUNT, new TableRestore.Finish(0, List.of()));
            fs.awaitBackground();
            assertEquals(List.of(), findings(fs));
        }
    }
}
