package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More than one transaction can take. */
class LargeRestoreTest {
    private static final int FILES = 16_000;

    @Test
    @Tag(Tier.INTEGRATION)
    void whatIsTooMuchForOneTransactionIsDivided() {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            long d = fs.mkdir(ROOT, "d");
            long version = fs.namespace().readVersion();
            List<Mutation> files = new ArrayList<>();
            for (int i = 0; i < FILES; i++) {
                files.add(new Mutation.Create(MOUNT, d, FileName.of("f" + i), NewInode.file(0)));
            }
            fs.namespace().transact(files.subList(0, FILES / 2), null);
            fs.namespace().transact(files.subList(FILES / 2, FILES), null);
            RestoreResult result = fs.namespace().restoreSubtree(MOUNT, d, version, Missing.REFUSE, false, 2 * FILES,
                    _ -> {});
            assertTrue(result.changes() >= FILES, result::toString);
            assertEquals(1, fs.namespace().stats().executor().refusalsTotal(), "of the transaction that was too large");
            assertEquals(0, fs.namespace().readDir(MOUNT, d, null, 1, 0).items().size());
        }
    }
}
