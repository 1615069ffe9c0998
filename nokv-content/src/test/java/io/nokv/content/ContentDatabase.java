package io.nokv.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.port.Ports;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A namespace in memory with a manual clock and no retention window, and the file operations of the content tests. */
final class ContentDatabase implements AutoCloseable {
    private final NamespaceUnderTest database = NamespaceUnderTest.open(
            ports -> KvTxnRunner.open("data", EngineOptions.defaults(), KvOptions.defaults().withRetentionMillis(0),
                    new Ports(ports.clock(), ports.entropy(), ports.scheduler(), new MemVfs())));
    private int mounts;

    Namespace namespace() {
        return database.namespace();
    }

    /** Registers a mount, and opens its contents. */
    MountContents mount(MountStorage storage, ContentOptions options) throws IOException {
        String mount = namespace().registerMount("m" + mounts++).name();
        namespace().contents().setStorage(mount, storage);
        return MountContents.open(namespace(), mount, options);
    }

    static byte[] bytes(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    static Attributes createFile(MountContents files, String path, long size) {
        return files.namespace()
                .apply(Change
                        .create(files.mount(), EntryPath.of(path),
                                new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null))
                        .creatingParents(NewInode.directory(0755)), null)
                .entry().attributes();
    }

    static long createFile(MountContents files, String path, Content content) {
        long inode = createFile(files, path, 0).inode();
        files.namespace().transact(MountContents.replace(files.mount(), inode, content), null);
        return inode;
    }

    /** Creates a file with extents. */
    static long createFile(MountContents files, String path, byte[] bytes) throws IOException {
        try (StagedContent staged = files.stage(0)) {
            staged.write(bytes);
            long inode = createFile(files, path, staged.finish());
            staged.committed();
            return inode;
        }
    }

    static void change(MountContents files, long inode, ContentChange change) {
        files.namespace().apply(new Mutation.WriteContent(files.mount(), inode, change), null);
    }

    static void write(MountContents files, long inode, long offset, byte[] bytes) throws IOException {
        try (PendingWrites pending = files.pendingWrites(inode)) {
            pending.write(ByteBuffer.wrap(bytes), offset);
            change(files, inode, new ContentChange.Write(pending.seal()));
            pending.committed();
        }
    }

    static void setXattr(MountContents files, long inode, String name, String value) {
        files.namespace().apply(new Mutation.SetXattr(files.mount(), inode, XattrName.of(name), value.getBytes(UTF_8),
                Mutation.XattrMode.ANY), null);
    }

    static String text(MountContents files, long inode, long version) throws IOException {
        return new String(files.readAll(inode, version), UTF_8);
    }

    static Content content(MountContents files, long inode) {
        return files.page(inode, 0, Long.MAX_VALUE, 0).content();
    }

    static long snapshot(MountContents files) {
        return files.namespace().snapshotSubtree(files.mount(), Namespace.ROOT_INODE, "").readVersion();
    }

    static List<Long> blobSizes(MountContents files) throws IOException {
        List<Long> sizes = new ArrayList<>();
        BlobStore store = files.stores().require();
        store.list((_, bytes) -> sizes.add(bytes));
        return sizes;
    }

    /** Moves the blobs that no readable version refers to into the release queue. */
    void release() {
        database.awaitBackground();
        database.clock.passMillis(1);
        database.namespace().collectBlobs();
    }

    /** Deletes the blobs that no readable version refers to, and checks how many are left. */
    void assertBlobsLeft(MountContents files, long count) throws IOException {
        release();
        files.collect();
        assertEquals(count, blobSizes(files).size());
    }

    @Override
    public void close() {
        database.close();
    }
}
