package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.InsecureChannelCredentials;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.lsm.vfs.MemVfs;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** What a client hears when no leader answers for too long. */
class PassedNamespaceTest {
    /** Hurries, so that nobody waits for long. */
    private static final class FastClock implements Clock {
        private long now;

        @Override
        public long monotonicNanos() {
            return now += 3_000_000_000L;
        }

        @Override
        public long wallNanos() {
            return now;
        }
    }

    /** @param answers of the leader, one after the other; the last one again and again */
    private static Reason outcome(Reason... answers) {
        Queue<Reason> left = new ArrayDeque<>(List.of(answers));
        Namespace leader = (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, _, _) -> {
                    throw new NamespaceException(left.size() > 1 ? left.remove() : left.element(), "no");
                });
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Nodes nodes = new Nodes(InsecureChannelCredentials.create())) {
            Namespace passed = PassedNamespace.of(() -> null, () -> leader, _ -> {}, nodes,
                    new Ports(new FastClock(), new SystemEntropy(), scheduler, new MemVfs()));
            Mutation change = new Mutation.Unlink("a", Namespace.ROOT_INODE, FileName.of("x"));
            return assertThrows(NamespaceException.class, () -> passed.apply(change, new RequestId(1, 2))).reason();
        }
    }

    @Test
    void aChangeThatMayHaveHappenedIsNotRefused() {
        assertEquals(Reason.UNKNOWN_OUTCOME, outcome(Reason.UNKNOWN_OUTCOME, Reason.OVERLOADED));
        assertEquals(Reason.OVERLOADED, outcome(Reason.OVERLOADED));
        assertEquals(Reason.NOT_FOUND, outcome(Reason.UNKNOWN_OUTCOME, Reason.NOT_FOUND));
    }
}
