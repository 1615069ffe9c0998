package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Peers;
import io.nokv.fsmeta.txn.SpreadStore;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One server behaves the same with the policies of either kind of store, also on rows that it wrote with the other. */
class StorePoliciesTest {
    private final AtomicBoolean isShared = new AtomicBoolean();
    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                private final Peers only = new SpreadStore(store, 1).node(0).peers();

                @Override
                public Peers peers() {
                    return isShared.get() ? only : null;
                }
            });

    @AfterEach
    void close() {
        fs.close();
    }

    private void reopen(boolean shared) {
        fs.stop();
        isShared.set(shared);
        fs.crash();
        assertEquals(shared ? SharedPolicies.class : ExclusivePolicies.class, fs.node(0).parts.policies.getClass());
    }

    private long lookup(String path) {
        return fs.namespace().lookupPath(MOUNT, path.getBytes(UTF_8), false, 0).inode();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuotaAdmitsExactlyItsLimit(boolean startsShared) {
        reopen(startsShared);
        fs.namespace().setQuota(MOUNT, ROOT, 1_000, 0);
        fs.file(ROOT, "a", 300);
        reopen(!startsShared);
        fs.file(ROOT, "b", 700);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(ROOT, "c", 1)));
        fs.unlink(ROOT, "a");
        reopen(startsShared);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.file(ROOT, "c", 301)));
        fs.file(ROOT, "c", 300);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noInodeNumberIsUsedTwice(boolean startsShared) {
        Set<Long> used = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            reopen(startsShared ^ (i % 2 == 1));
            assertTrue(used.add(fs.mkdir(ROOT, "d")));
            assertTrue(used.add(fs.file(ROOT, "f")));
            fs.rmdir(ROOT, "d");
            fs.unlink(ROOT, "f");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCachedPathEndsWithItsDirectory(boolean shared) {
        reopen(shared);
        long parent = fs.mkdir(ROOT, "a");
        long first = fs.mkdir(parent, "b");
        assertEquals(fs.file(first, "f"), lookup("/a/b/f"));
        fs.unlink(first, "f");
        fs.rmdir(parent, "b");
        assertEquals(Reason.NOT_FOUND, refusal(() -> lookup("/a/b/")));
        assertEquals(fs.file(fs.mkdir(parent, "b"), "f"), lookup("/a/b/f"));
    }

    /** Only on a shared store can a time just ahead of the clock come from another server. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDirectoryTimeThatIsSlightlyAheadAdvancesOnlyOnASharedStore(boolean shared) {
        reopen(shared);
        long directory = fs.mkdir(ROOT, "d");
        long ahead = fs.stat(directory).mtimeNs();
        fs.clock.passMillis(-500);
        fs.file(directory, "f");
        assertEquals(shared ? ahead + 1 : fs.clock.wallNanos(), fs.stat(directory).mtimeNs());
    }
}
