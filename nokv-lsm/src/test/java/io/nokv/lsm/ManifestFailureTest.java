package io.nokv.lsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.lsm.version.Manifest;
import io.nokv.lsm.version.VersionEdit;
import io.nokv.lsm.vfs.MemVfs;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Jobs that are running when a write to the manifest fails must not append their edits afterwards. */
class ManifestFailureTest {
    /** Enough for the manifest to be rewritten twice. */
    private static final int EDITS = 12;

    @Test
    void rejectsEditsAfterAFailureAtAnyCall() {
        FaultVfs counting = new FaultVfs(new MemVfs(), FaultVfs.Fault.EIO, 0);
        long callsToCreate;
        try (Manifest manifest = create(counting)) {
            callsToCreate = counting.calls();
            assertEquals(EDITS, appendUntilFailure(manifest));
        }
        assertTrue(counting.made("MANIFEST") > 2, counting::toString);

        for (long at = callsToCreate + 1; at <= counting.calls(); at++) {
            MemVfs disk = new MemVfs();
            try (Manifest manifest = create(new FaultVfs(disk, FaultVfs.Fault.EIO, at))) {
                long acknowledged = appendUntilFailure(manifest);

                NokvException rejected = assertThrows(NokvException.class, () -> append(manifest, 100), "call " + at);

                assertEquals(FailureCode.IO_ERROR, rejected.code());
                assertTrue(rejected.getMessage().contains("injected EIO at call " + at), rejected.getMessage());
                long recovered = VersionEdit.fold(Manifest.recover(disk, "").edits()).log().flushedSequence();
                assertTrue(recovered == acknowledged || recovered == acknowledged + 1,
                        "call " + at + ": recovered edit " + recovered + " of " + acknowledged);
            }
        }
    }

    private static Manifest create(Vfs vfs) {
        return Manifest.create(vfs, "", 1, edit(0), 0);
    }

    /** Returns the number of edits that succeeded. */
    private static long appendUntilFailure(Manifest manifest) {
        for (long sequence = 1; sequence <= EDITS; sequence++) {
            try {
                append(manifest, sequence);
            } catch (NokvException _) {
                return sequence - 1;
            }
        }
        return EDITS;
    }

    private static void append(Manifest manifest, long sequence) {
        manifest.append(edit(sequence), () -> edit(sequence), () -> manifest.number() + 1);
    }

    private static VersionEdit edit(long sequence) {
        return new VersionEdit(List.of(), List.of(), new VersionEdit.LogMark(1, sequence), 1);
    }
}
