package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A namespace with shorthands for contents. Closing it runs fsck. */
final class ContentFixture implements AutoCloseable {
    final NamespaceUnderTest fs;
    private final TestStore store;
    private final int nodes;

    ContentFixture(TestStore store, int nodes) {
        this(store, store::open, nodes);
    }

    /** @param runner opens a store like {@link TestStore#KV}, for a test that does not call {@link #expire} */
    ContentFixture(Function<Ports, TxnRunner> runner) {
        this(TestStore.KV, runner, 1);
    }

    private ContentFixture(TestStore store, Function<Ports, TxnRunner> runner, int nodes) {
        this.store = store;
        this.nodes = nodes;
        this.fs = NamespaceUnderTest.spread(runner, nodes);
    }

    ContentFixture() {
        this(TestStore.KV, 1);
    }

    Contents contents() {
        return fs.namespace().contents();
    }

    BlobId upload() {
        return contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
    }

    MutationResult change(long inode, ContentChange change) {
        return fs.apply(new Mutation.WriteContent(MOUNT, inode, change));
    }

    MutationResult write(long inode, Extent... extents) {
        return change(inode, new ContentChange.Write(List.of(extents)));
    }

    /** Creates a file of 10 bytes of a blob. */
    long file(long parent, String name, BlobId blob) {
        return file(parent, name, Content.ofExtents(10, List.of(new Extent(0, 10, blob, 0))));
    }

    long file(long parent, String name, Content content) {
        return fs.namespace()
                .transact(List.of(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644)),
                        new Mutation.WriteContent(MOUNT, Mutation.resultOf(0), new ContentChange.Replace(content))),
                        null)
                .getLast().entry().inode();
    }

    /** Returns {@code count} extents of one byte, at every second offset from {@code from}. */
    static List<Extent> sparse(long from, int count, BlobId blob) {
        return IntStream.range(0, count).mapToObj(i -> new Extent(from + 2L * i, 1, blob, i)).toList();
    }

    Content read(long inode) {
        return read(inode, 0);
    }

    /** Reads all pages. */
    Content read(long inode, long version) {
        ContentPage page = contents().read(MOUNT, inode, 0, 0, 1_000, version);
        List<Extent> extents = new ArrayList<>(page.content().extents());
        while (page.next() != 0) {
            page = contents().read(MOUNT, inode, page.next(), 0, 1_000, page.version());
            extents.addAll(page.content().extents());
        }
        return page.content().withExtents(extents);
    }

    long inodeOf(String path) {
        return fs.namespace().lookupPath(MOUNT, path.getBytes(StandardCharsets.UTF_8), false, 0).inode();
    }

    void removeTree(long parent, String name) {
        fs.apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.of(name)));
    }

    void emptyTrash() {
        fs.namespace().readDir(MOUNT, Namespace.TRASH_INODE, null, 1_000, 0).items()
                .forEach(item -> removeTree(Namespace.TRASH_INODE, item.name().toString()));
        IntStream.range(0, nodes).forEach(node -> fs.node(node).awaitReclaimed());
    }

    /** Runs the collector, and then empties the release queue. */
    Set<BlobId> drain() {
        IntStream.range(0, nodes).forEach(node -> fs.node(node).collectBlobs());
        List<BlobId> released = contents().released(MOUNT, null, Namespace.MAX_PAGE);
        contents().acknowledge(MOUNT, released);
        return Set.copyOf(released);
    }

    /** Lets the retention window pass, and drains the queue. */
    Set<BlobId> expire() {
        if (nodes == 1) {
            store.collect(fs);
        } else {
            // The store below several executors does not know their snapshots, so its safe point stays.
            fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
        }
        return drain();
    }

    @Override
    public void close() {
        try (fs) {
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 5));
        }
    }
}
