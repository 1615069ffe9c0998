package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeTest {
    @Test
    void aRetiredMountLosesItsEntriesAndItsSnapshotsDoNot() {
        try (NamespaceUnderTest t = NamespaceUnderTest.open()) {
            long limited = t.mkdir(ROOT, "limited");
            t.namespace().setQuota(MOUNT, limited, 0, 10_000);
            for (int i = 0; i < 600; i++) {
                t.link(t.file(limited, "f" + i, i), ROOT, "l" + i);
            }
            t.file(t.mkdir(ROOT, "removed"), "f");
            t.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("removed")));
            t.namespace().changeAuthority(MOUNT, limited, SubtreeAuthority.Action.ACQUIRE, "a", 0);
            long snapshot = t.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion();
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.namespace().purgeMount(MOUNT)));
            t.namespace().retireMount(MOUNT);
            t.reopen().purgeMount(MOUNT);
            t.reopen();
            t.namespace().awaitReclaimed();
            assertEquals(new Quota(MOUNT, ROOT, 0, 0, 0, 0), t.namespace().quota(MOUNT, ROOT));
            assertEquals(List.of(), t.namespace().readDir(MOUNT, ROOT, null, 10, 0).items());
            assertEquals(600, t.namespace().du(MOUNT, limited, snapshot).files());
            assertEquals(Reason.MOUNT_RETIRED, refusal(() -> t.file(ROOT, "new")));
        }
    }
}
