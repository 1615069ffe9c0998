package io.nokv.fsmeta.client;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.testing.Tier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recursive changes of attributes, which the client makes page by page. */
@Tag(Tier.SYSTEM)
class TreeAttributesTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final Served served = new Served(fs.namespace());
    private final NamespaceClient client = served.client(true);
    private final long top = fs.mkdir(ROOT, "top");
    private final long inner = fs.mkdir(top, "inner");

    @AfterEach
    void close() {
        served.close();
        fs.close();
    }

    @Test
    void aPageOfAJobThatKeepsConflictingIsSplit() {
        IntStream.range(0, 9).forEach(i -> fs.file(inner, "f" + i));
        Namespace contended = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, method, arguments) -> {
                    if (method.getName().equals("transact") && ((List<?>) arguments[0]).size() > 2) {
                        throw new NamespaceException(Reason.CONFLICT, "others came first");
                    }
                    return method.invoke(client, arguments);
                });
        assertEquals(new TreeAttributes.Report(11, 11),
                TreeAttributes.change(contended, MOUNT, client.lookupInode(MOUNT, top, 0), true,
                        now -> new Mutation.SetAttr(MOUNT, now.inode(), null, 7, null, null, null, null, null)));
        assertTrue(client.readDirPlus(MOUNT, inner, null, 100, 0).entries().stream()
                .allMatch(entry -> entry.attributes().uid() == 7));
    }

    private TreeAttributes.Report giveTo7(Runnable beforeEachEntry) {
        return TreeAttributes.change(client, MOUNT, client.lookupInode(MOUNT, top, 0), true, now -> {
            beforeEachEntry.run();
            return new Mutation.SetAttr(MOUNT, now.inode(), null, 7, null, null, null, null, null);
        });
    }

    @Test
    void aChangeOfOwnerThatExceedsAQuotaWritesNothing() {
        fs.link(fs.file(inner, "f", 10), top, "second name");
        fs.namespace().setQuota(MOUNT, QuotaScope.ofUser(7), 9, 0);
        long version = fs.stat(top).version();
        assertEquals(Reason.QUOTA_EXCEEDED, NamespaceUnderTest.refusal(() -> giveTo7(() -> {})));
        assertEquals(version, fs.stat(top).version());
        fs.namespace().setQuota(MOUNT, QuotaScope.ofUser(7), 10, 3);
        giveTo7(() -> {});
        assertEquals(3, client.quota(MOUNT, QuotaScope.ofUser(7)).usedInodes());
    }

    @Test
    void aChangeOfOwnerIsUndoneWhenTheQuotaRunsOutMeanwhile() {
        fs.file(inner, "f", 10);
        assertEquals(Reason.QUOTA_EXCEEDED, NamespaceUnderTest
                .refusal(() -> giveTo7(() -> fs.namespace().setQuota(MOUNT, QuotaScope.ofUser(7), 9, 0))));
        assertEquals(0, client.quota(MOUNT, QuotaScope.ofUser(7)).usedInodes());
    }
}
