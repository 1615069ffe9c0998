package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A first attempt that stalls on one node and its retry on another have the same outcome. */
class StalledAttemptTest {
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final RequestId ID = new RequestId(7, 8);
    private static final Mutation UNLINK = new Mutation.Unlink(Nodes.MOUNT, ROOT, FileName.of("f"));

    private final Nodes nodes = new Nodes();

    @AfterEach
    void close() {
        nodes.close();
    }

    private MutationResult attempt(int node) {
        return CallContext.PLAIN.call(() -> nodes.node(node).apply(UNLINK, ID));
    }

    private MutationResult retry(int node) {
        return CallContext.PLAIN.asRetry().call(() -> nodes.node(node).apply(UNLINK, ID));
    }

    @Test
    void anAttemptThatStartsAfterItsRetryWasRejectedGetsTheRejection() {
        assertEquals(Reason.NOT_FOUND, refusal(() -> retry(1)));
        nodes.file(0, ROOT, "f");
        assertEquals(Reason.NOT_FOUND, refusal(() -> attempt(2)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> retry(0)));
        assertEquals(List.of("f"), nodes.names(ROOT));
    }

    @Test
    void anAttemptThatStallsBeforeItsCommitGetsTheRejection() {
        nodes.file(0, ROOT, "f");
        nodes.beforeNextCommit(2, () -> {
            nodes.node(0).apply(UNLINK, null);
            assertEquals(Reason.NOT_FOUND, refusal(() -> retry(1)));
            nodes.file(0, ROOT, "f");
        });
        assertEquals(Reason.NOT_FOUND, refusal(() -> attempt(2)));
        assertEquals(List.of("f"), nodes.names(ROOT));
    }

    @Test
    void aRetryGetsTheResultOfAnAttemptThatCommitsBeforeTheRejectionIsStored() {
        AtomicReference<MutationResult> first = new AtomicReference<>();
        nodes.beforeNextCommit(1, () -> {
            nodes.file(0, ROOT, "f");
            first.set(attempt(2));
        });
        MutationResult result = retry(1);
        assertEquals(first.get(), result);
        assertEquals(List.of(), nodes.names(ROOT));
    }

    @Test
    void theRejectionOfAFirstAttemptIsNotStored() {
        assertEquals(Reason.NOT_FOUND, refusal(() -> attempt(1)));
        nodes.file(0, ROOT, "f");
        attempt(2);
        assertEquals(List.of(), nodes.names(ROOT));
    }
}
