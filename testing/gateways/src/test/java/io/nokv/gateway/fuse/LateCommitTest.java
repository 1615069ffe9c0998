package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount commits writes without learning the outcome, and reaches the server again after some time. */
@Tag(Tier.SYSTEM)
class LateCommitTest {
    private static final Duration RESULT_LIFETIME = Duration.ofMinutes(15);
    private static final int F_SETFL = 4;

    /** The network faults that a transaction can meet. */
    private enum Loss {
        NONE, REQUESTS, RESPONSES
    }

    private MountedNamespace namespace;
    private TestMount cutOff;
    private Descriptor writer;
    /** The writer's file, on a mount without faults. */
    private Path file;
    private volatile Loss loss = Loss.NONE;
    private volatile long nanos;

    @BeforeEach
    void start(@TempDir Path scratch) throws IOException {
        namespace = new MountedNamespace(scratch, TestServer::standalone);
        Namespace lossy = (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, method, arguments) -> forward(method, arguments));
        cutOff = TestMount.on(scratch.resolve("cut-off"), lossy, Namespace.ROOT_INODE, scratch, Duration.ZERO,
                Duration.ZERO, () -> nanos);
        file = Files.writeString(namespace.mounted.resolve("file"), "old");
        writer = Descriptor.open(scratch.resolve("cut-off/file"), Descriptor.READ_WRITE);
    }

    @AfterEach
    void stop() {
        if (writer != null) {
            writer.call("close");
        }
        if (cutOff != null) {
            cutOff.close();
        }
        if (namespace != null) {
            namespace.close();
        }
    }

    private Object forward(Method method, Object[] arguments) {
        Loss now = method.getName().equals("transact") ? loss : Loss.NONE;
        if (method.getName().equals("transact") && arguments[1] instanceof RequestId id) {
            // To the server, an id whose result it has deleted is a new id.
            arguments[1] = new RequestId(id.high(), id.low() + nanos / RESULT_LIFETIME.toNanos());
        }
        Object result = now == Loss.REQUESTS ? null : NamespaceCall.call(namespace.client, method, arguments);
        if (now != Loss.NONE) {
            throw new NamespaceException(Reason.UNKNOWN_OUTCOME, "the connection was lost");
        }
        return result;
    }

    private void writeDuring(Loss outage) {
        writer.write("one");
        loss = outage;
        assertEquals(-Errno.EIO, writer.call("fsync"));
    }

    /** Ends an outage that has also ended the sessions, and returns the result of fsync(2). */
    private int syncAfter(Duration outage) {
        namespace.client.sessions(MOUNT).forEach(session -> namespace.client.destroySession(MOUNT, session.id()));
        nanos = outage.toNanos();
        loss = Loss.NONE;
        return writer.call("fsync");
    }

    @Test
    void aRetryUnderTheSameIdDoesNotOverwriteLaterBytes() throws IOException {
        writeDuring(Loss.RESPONSES);
        Files.writeString(file, "two");
        assertEquals(0, syncAfter(RequestId.RETRY_WINDOW.minusSeconds(1)));
        assertEquals("two", Files.readString(file));
    }

    @Test
    void aRetryAfterTheIdHasExpiredDoesNotOverwriteLaterBytes() throws IOException {
        writeDuring(Loss.RESPONSES);
        Files.writeString(file, "two");
        int result = syncAfter(RESULT_LIFETIME);
        assertEquals("two", Files.readString(file));
        assertEquals(-Errno.EIO, result);
    }

    @Test
    void writesToAnUnchangedFileSurviveALongOutage() throws IOException {
        writeDuring(Loss.REQUESTS);
        assertEquals(0, syncAfter(RESULT_LIFETIME));
        assertEquals("one", Files.readString(file));
    }

    @Test
    void aRetriedAppendIsAppliedOnce() throws IOException {
        assertEquals(0, writer.call("fcntl", F_SETFL, Descriptor.APPEND));
        writeDuring(Loss.RESPONSES);
        assertEquals(0, syncAfter(RequestId.RETRY_WINDOW.minusSeconds(1)));
        assertEquals("oldone", Files.readString(file));
    }
}
