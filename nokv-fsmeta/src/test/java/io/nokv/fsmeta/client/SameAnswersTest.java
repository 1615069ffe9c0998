package io.nokv.fsmeta.client;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.ModelFs;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.RandomMutations;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real namespace answers a client as it answers an embedded program. */
@Tag(Tier.SYSTEM)
class SameAnswersTest extends ClientCases {
    private static final int OPERATIONS = Tier.size(600, 3_000);

    private final NamespaceUnderTest embedded = NamespaceUnderTest.open(TestStore.KV::open);
    private final Served server = new Served(embedded.namespace());

    @Override
    protected Namespace direct() {
        embedded.clock.passNanos(1_000);
        return embedded.namespace();
    }

    @Override
    protected int port() {
        return server.server.port();
    }

    @AfterEach
    void close() {
        closeClients();
        server.close();
        embedded.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void randomOperationsThroughTheNetwork(boolean pipelined) throws Exception {
        Replay.run(getClass(), "randomOperationsThroughTheNetwork", entropy -> {
            try (NamespaceUnderTest fs = NamespaceUnderTest.open(); Served served = new Served(fs.namespace())) {
                new Run(fs, served.client(pipelined), entropy).operations();
            }
        });
    }

    private record Run(NamespaceUnderTest fs, NamespaceClient client, SeededEntropy entropy, RandomMutations mutations,
            ModelFs model) {
        Run(NamespaceUnderTest fs, NamespaceClient client, SeededEntropy entropy) {
            this(fs, client, entropy, new RandomMutations(entropy, MOUNT), ModelFs.of(fs.clock.wallNanos()));
        }

        void operations() {
            for (int i = 0; i < OPERATIONS; i++) {
                fs.clock.passNanos(entropy.nextInt(1_000));
                if (entropy.nextInt(3) > 0) {
                    change(mutations.next());
                } else {
                    read();
                }
            }
        }

        private void change(Mutation mutation) {
            RequestId id = new RequestId(entropy.nextLong(), entropy.nextLong());
            Object answer = outcome(() -> client.apply(mutation, id));
            long made = answer instanceof MutationResult result ? result.entry().inode() : 0;
            ModelFs.Outcome expected = model.apply(mutation, fs.clock.wallNanos(), () -> made);
            if (expected.refused() != null) {
                assertEquals(expected.refused(), answer, mutation::toString);
                return;
            }
            MutationResult result = (MutationResult) answer;
            assertEquals(text(fs.namespace().apply(mutation, id)), text(result), "the embedded retry of " + mutation);
            if (mutation instanceof Mutation.Create) {
                mutations.made(made, result.entry().attributes().isDirectory());
            }
        }

        private void read() {
            long inode = mutations.anyInode();
            FileName name = mutations.name();
            long version = entropy.nextInt(2) == 0 ? 0 : fs.namespace().readVersion();
            int limit = 1 + entropy.nextInt(20);
            FileName after = entropy.nextInt(2) == 0 ? null : mutations.name();
            List<Long> inodes = List.of(inode, ROOT, mutations.anyInode(), 12_345L);
            List<FileName> names = List.of(name, mutations.name());
            byte[] path = ("/" + name.escaped() + "/" + mutations.name().escaped())
                    .getBytes(StandardCharsets.ISO_8859_1);
            same(n -> n.getAttr(MOUNT, inode, version));
            same(n -> n.lookup(MOUNT, inode, name, version));
            same(n -> n.lookupPath(MOUNT, path, true, version));
            same(n -> n.readDirPlus(MOUNT, inode, after, limit, version));
            same(n -> n.readDir(MOUNT, inode, after, limit, version));
            same(n -> n.batchGetAttr(MOUNT, inodes, version));
            same(n -> n.batchLookup(MOUNT, inode, names, version));
            same(n -> n.quota(MOUNT, ROOT));
        }

        private void same(Function<Namespace, Object> question) {
            assertEquals(text(outcome(() -> question.apply(fs.namespace()))),
                    text(outcome(() -> question.apply(client))));
        }
    }
}
