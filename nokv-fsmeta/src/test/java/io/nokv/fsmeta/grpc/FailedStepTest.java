package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.GetAttrRequest;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.TransactStep;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index of a transaction's failed step reaches the client as a field. */
class FailedStepTest {
    private static final List<Mutation> STEPS = List.of(file("a"), file("b"), file("a"));

    private static Mutation file(String name) {
        return new Mutation.Create(NamespaceUnderTest.MOUNT, Namespace.ROOT_INODE, FileName.of(name),
                NewInode.file(0644));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.SYSTEM)
    void theClientReceivesTheStepAndTheSameMessage(boolean pipelined) {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(); Served served = new Served(fs.namespace())) {
            NamespaceException local = assertThrows(NamespaceException.class,
                    () -> fs.namespace().transact(STEPS, null));
            Namespace client = served.client(pipelined);
            NamespaceException remote = assertThrows(NamespaceException.class, () -> client.transact(STEPS, null));
            assertEquals(List.of(2, 2), List.of(local.step(), remote.step()));
            assertEquals("step 2: " + local.messageWithoutStep(), remote.getMessage());
            assertEquals(local.messageWithoutStep(), remote.messageWithoutStep());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theStepIsAFieldOfBothProtocols() throws InterruptedException {
        TransactStep missing = TransactStep.newBuilder()
                .setGetAttr(GetAttrRequest.newBuilder().setMount(NamespaceUnderTest.MOUNT).setInode(999)).build();
        TransactRequest request = TransactRequest.newBuilder().addSteps(missing).addSteps(missing).build();
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(); Served served = new Served(fs.namespace())) {
            assertEquals("0",
                    assertThrows(StatusRuntimeException.class, () -> served.unary(Rpc.TRANSACT, request)).getTrailers()
                            .get(Metadata.Key.of("nokv-step", Metadata.ASCII_STRING_MARSHALLER)));
            assertTrue(served.pipelined(Rpc.TRANSACT, request).getError().hasStep());
            assertFalse(
                    served.pipelined(Rpc.TRANSACT, request.toBuilder().removeSteps(1).build()).getError().hasStep());
        }
    }
}
