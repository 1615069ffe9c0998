package io.nokv.fsmeta.client;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.grpc.Served;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Work on whole trees has the identity and the era of its caller, over the network too. */
class TreeCallsTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final Served served = new Served(fs.namespace());
    private final NamespaceClient client = served.client(true);
    private final long top = fs.mkdir(ROOT, "top");
    private final long inner = fs.mkdir(top, "inner");
    private final long version = fs.namespace().readVersion();

    @AfterEach
    void close() {
        served.close();
        fs.close();
    }

    private long copy() {
        return client.cloneSubtree(MOUNT, inner, version, top, FileName.of("copy"), _ -> {});
    }

    private RestoreResult restore() {
        return client.restoreSubtree(MOUNT, top, version, RestoreResult.Missing.REFUSE, _ -> {});
    }

    @Test
    void theOwnerOfASubtreeCopiesAndRestoresThere() {
        CallContext owner = CallContext.PLAIN
                .withEra(client.changeAuthority(MOUNT, top, SubtreeAuthority.Action.ACQUIRE, "a", 0).era());
        assertEquals(Reason.FENCED, refusal(this::copy));
        owner.call(this::copy);
        assertEquals(Reason.FENCED, refusal(this::restore));
        owner.call(this::restore);
        assertEquals(new DiskUsage(0, 2, 0), client.du(MOUNT, top, 0));
    }

    @Test
    void anIdentityIsNotIgnored() {
        CallContext user = CallContext.of(new Identity(1, 1, Set.of(), 0));
        assertEquals(Reason.UNSUPPORTED, refusal(() -> user.call(this::copy)));
        assertEquals(Reason.UNSUPPORTED, refusal(() -> user.call(this::restore)));
        assertEquals(Reason.UNSUPPORTED, refusal(() -> user.call(() -> client.diff(MOUNT, top, version, 0, _ -> {}))));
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
}
