package io.nokv.server.process;

import static io.nokv.server.process.LargeJob.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.process.LargeJob.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The jobs of {@link LargeWorkTest} that use gRPC or bare sockets. */
final class LargeNamespaceJobs {
    private static final int ATTRIBUTE_BYTES = 65_000;
    /** A {@code Transact} of more attributes would exceed the size of a request. */
    private static final int ATTRIBUTES_PER_CALL = 15;
    private static final AtomicLong REQUESTS = new AtomicLong();

    private LargeNamespaceJobs() {}

    /** Applies small changes exactly once, however often the server rejects them. */
    static List<MutationResult> apply(LargeJob job, Namespace client, List<? extends Mutation> steps) throws Exception {
        RequestId id = new RequestId(1, REQUESTS.incrementAndGet());
        return job.insist(() -> client.transact(steps, id));
    }

    private static long directory(LargeJob job, Namespace client) throws Exception {
        return job.insist(() -> client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of(job.directory), 0)).inode();
    }

    private static FileName longName(int number) {
        return FileName.of("%0254d".formatted(number));
    }

    private static List<Long> create(LargeJob job, Namespace client, long parent, int count, NewInode inode)
            throws Exception {
        List<Long> inodes = new ArrayList<>();
        for (int from = 0; from < count; from += 100) {
            apply(job, client, IntStream.range(from, Math.min(count, from + 100))
                    .mapToObj(i -> new Mutation.Create(MOUNT, parent, longName(i), inode)).toList())
                    .forEach(result -> inodes.add(result.entry().inode()));
        }
        return inodes;
    }

    /** Exchanges long symlinks in one small request that writes up to 130 MB. */
    static void amplifiedTransaction(LargeJob job) throws Exception {
        Namespace client = job.client();
        long parent = directory(job, client);
        int pairs = job.costlySize(8_800);
        List<Long> inodes = new ArrayList<>();
        NewInode link = NewInode.symlink(job.text(4_095).getBytes(UTF_8));
        for (int from = 0; from < 2 * pairs; from += 200) {
            apply(job, client, IntStream.range(from, Math.min(2 * pairs, from + 200))
                    .mapToObj(i -> new Mutation.Create(MOUNT, parent, FileName.of("l" + i), link)).toList())
                    .forEach(result -> inodes.add(result.entry().inode()));
        }
        Outcome outcome = job.attempt(() -> client.transact(IntStream.range(0, pairs)
                .mapToObj(i -> new Mutation.Rename(MOUNT, parent, FileName.of("l" + 2 * i), MOUNT, parent,
                        FileName.of("l" + (2 * i + 1)), Mutation.RenameMode.EXCHANGE))
                .toList(), null));
        long version = job.insist(client::readVersion);
        List<Boolean> exchanged = new ArrayList<>();
        for (int pair : List.of(0, job.random.nextInt(pairs), pairs - 1)) {
            long found = job.insist(() -> client.lookup(MOUNT, parent, FileName.of("l" + 2 * pair), version)).inode();
            exchanged.add(found == inodes.get(2 * pair + 1));
        }
        boolean expected = outcome == Outcome.UNKNOWN ? exchanged.getFirst() : outcome == Outcome.DONE;
        assertEquals(List.of(expected, expected, expected), exchanged, outcome::toString);
    }

    /** Writes files with 1 MB of attributes each, and reads them all from several clients over gRPC and SQL. */
    static void largeAttributes(LargeJob job) throws Exception {
        Namespace client = job.client();
        List<Long> files = create(job, client, directory(job, client), job.costlySize(100), NewInode.file(0644));
        byte[] value = job.text(ATTRIBUTE_BYTES).getBytes(UTF_8);
        for (long file : files) {
            apply(job, client, IntStream.range(0, ATTRIBUTES_PER_CALL).mapToObj(i -> new Mutation.SetXattr(MOUNT, file,
                    XattrName.of("user." + i), value, Mutation.XattrMode.ANY)).toList());
        }
        job.together(job.size(12), number -> {
            if (number % 2 == 0) {
                assertArrayEquals(value, client.batchListXattrs(MOUNT, files, 0).getLast().getLast().value());
            } else {
                long length = LargeSqlJobs.number(job.connect(), "SELECT sum(length(CAST(xattrs AS text))) FROM files"
                        + " WHERE path LIKE '/" + job.directory + "/%'");
                assertEquals(files.size(), length / (ATTRIBUTES_PER_CALL * ATTRIBUTE_BYTES));
            }
        });
    }

    /** Rewrites a few long keys many times under a snapshot. The server collects all their versions at once during a later job. */
    static void garbage(LargeJob job) throws Exception {
        Namespace client = job.client();
        long parent = directory(job, client);
        List<Long> files = create(job, client, parent, 64, NewInode.file(0644));
        job.insist(() -> client.snapshotSubtree(MOUNT, parent, ""));
        int updates = job.costlySize(4_300);
        for (long size = 1; size <= updates; size++) {
            long newSize = size;
            apply(job, client, files.stream().map(
                    file -> new Mutation.SetAttr(MOUNT, file, null, null, null, newSize, null, null, null)).toList());
        }
        for (SnapshotInfo snapshot : job.insist(() -> client.snapshots(MOUNT))) {
            if (snapshot.rootInode() == parent) {
                assertEquals(0,
                        job.insist(() -> client.getAttr(MOUNT, files.getFirst(), snapshot.readVersion())).size());
                job.attempt(() -> client.retireSnapshot(MOUNT, parent, snapshot.readVersion()));
            }
        }
        assertEquals(updates, job.insist(() -> client.getAttr(MOUNT, files.getLast(), 0)).size());
    }

    /** Opens watches that nobody reads, and creates events for them. */
    static void unreadWatches(LargeJob job) throws Exception {
        Namespace client = job.client();
        long parent = directory(job, client);
        int each = job.costlySize(100);
        job.together(job.size(8), _ -> {
            Namespace watcher = job.client();
            for (int i = 0; i < each; i++) {
                job.keep(watcher.watchSubtree(MOUNT, parent, 0));
            }
        });
        int files = job.costlySize(5_000);
        assertEquals(files, create(job, client, parent, files, NewInode.file(0644)).size());
    }

    /** Holds more idle connections than the server has descriptors, and meanwhile writes enough for the engine to open new files. */
    static void idleConnections(LargeJob job) throws Exception {
        Namespace client = job.client();
        long file = create(job, client, directory(job, client), 1, NewInode.file(0644)).getFirst();
        String address = job.server.address(List.of("jdbc", "postgres", "grpc", "http").get(job.random.nextInt(4)));
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        int connected = 0;
        try {
            for (; connected < LimitedServers.DESCRIPTORS + 100; connected++) {
                job.keep(new Socket()).connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 5_000);
            }
        } catch (IOException e) {
            assertTrue(connected > 0, e::toString);
        }
        for (int call = 0; call < 20; call++) {
            byte[] value = job.text(ATTRIBUTE_BYTES).getBytes(UTF_8);
            apply(job, client, IntStream.range(0, ATTRIBUTES_PER_CALL).mapToObj(i -> new Mutation.SetXattr(MOUNT, file,
                    XattrName.of("user." + i), value, Mutation.XattrMode.ANY)).toList());
        }
    }
}
