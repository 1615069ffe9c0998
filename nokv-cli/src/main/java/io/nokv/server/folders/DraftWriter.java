package io.nokv.server.folders;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.posix.SharedSyncs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** The writer of a {@link PushPlan} into a new draft. It commits in small batches, so that an interruption loses few uploads. */
final class DraftWriter implements AutoCloseable {
    /** Files up to this size are stored with their metadata. Every later draft copies them, so it is below the database's limit. */
    private static final int MAX_INLINE_BYTES = 1_024;
    private static final int EXTENT_BYTES = 64;

    private final Dataset dataset;
    private final String mount;
    private final PushPlan plan;
    private final Transfers transfers;
    private final Attributes top;
    private final long baseVersion;
    private final SharedSyncs syncs;
    /** Keeps the commits of different batches from conflicting. */
    private final Object commitLock = new Object();
    private DraftBatch batch = new DraftBatch();
    private volatile boolean sharesSyncs;

    DraftWriter(Dataset dataset, DraftInfo draft, PushPlan plan, Transfers transfers) {
        this.dataset = dataset;
        this.mount = dataset.mount();
        this.plan = plan;
        this.transfers = transfers;
        this.top = dataset.namespace().getAttr(mount, draft.inode(), 0);
        this.baseVersion = draft.baseVersion();
        this.syncs = transfers.syncs.apply(plan.uploads.size());
    }

    /** Makes all changes that need no upload. */
    void rearrange() throws IOException {
        // A moved file waits under a temporary name, because its old and its new directory may replace each other.
        Set<String> moved = new TreeSet<>(plan.moves.values());
        for (String old : moved) {
            change(() -> add(Change.rename(mount, at(old), aside(old), Mutation.RenameMode.NO_REPLACE), 0));
        }
        for (String path : plan.removals.descendingSet()) {
            if (!moved.contains(path)) {
                change(() -> add(Item.isDirectory(plan.stored.item(path))
                        ? Change.removeDir(mount, at(path))
                        : Change.unlink(mount, at(path)), 0));
            }
        }
        for (String path : plan.creations) {
            change(() -> create(path, plan.folder.details(path).mode(), top));
        }
        for (Map.Entry<String, String> move : plan.moves.entrySet()) {
            change(() -> add(
                    Change.rename(mount, aside(move.getValue()), at(move.getKey()), Mutation.RenameMode.NO_REPLACE),
                    NamespaceLimits.MAX_PATH_BYTES));
        }
        for (Map.Entry<String, Content> file : plan.reused.entrySet()) {
            change(() -> write(file.getKey(), file.getValue()));
        }
        commit(takeBatch());
    }

    void upload() throws IOException {
        try {
            transfers.forEach("uploading", plan.folder, plan.uploads,
                    path -> upload(path, transfers.listener::advance));
        } catch (IOException e) {
            // The next push reuses the files that are complete.
            commit(takeBatch());
            throw e;
        }
        commit(takeBatch());
    }

    private void upload(String path, LongConsumer progress) throws IOException {
        if (plan.folder.item(path).size() <= MAX_INLINE_BYTES) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            plan.folder.copy(path, bytes, progress);
            change(() -> write(path, bytes.size() == 0 ? MountContents.EMPTY : Content.inline(bytes.toByteArray())));
            return;
        }
        StagedContent blobs = dataset.contents().stage(top.inode(), this::isSyncedLater);
        Content content;
        try {
            plan.folder.copy(path, blobs, progress);
            content = blobs.finish();
        } catch (IOException | RuntimeException e) {
            blobs.close();
            throw e;
        }
        change(() -> {
            batch.add(blobs);
            write(path, content);
        });
    }

    private boolean isSyncedLater(Path directory) {
        boolean isCovered = syncs.covers(directory);
        sharesSyncs = isCovered;
        return isCovered;
    }

    /** Adds the steps of one entry to the batch. The thread that fills a batch commits it, while the others fill the next one. */
    private void change(Runnable steps) throws IOException {
        DraftBatch full;
        synchronized (this) {
            steps.run();
            if (!batch.isFull(sharesSyncs)) {
                return;
            }
            full = takeBatch();
        }
        commit(full);
    }

    private synchronized DraftBatch takeBatch() {
        DraftBatch taken = batch;
        batch = new DraftBatch();
        return taken;
    }

    private void commit(DraftBatch taken) throws IOException {
        try (taken) {
            if (taken.hasUploads()) {
                syncs.sync();
            }
            synchronized (commitLock) {
                taken.commit(dataset.namespace());
            }
        }
    }

    private void write(String path, Content content) {
        Item item = plan.folder.item(path);
        String old = plan.predecessor(path);
        String checksum = Content.SHA256_PREFIX + item.digest();
        long mtimeNs = plan.folder.details(path).mtimeNs();
        if (old == null) {
            create(path, plan.folder.details(path).mode(), top);
        } else {
            Attributes was = plan.stored.attributes(old);
            if (was.linkCount() > 1) {
                separate(path, old, was);
            }
            if (item.applyTo(was.mode()) != was.mode()) {
                add(Change.of(
                        new Mutation.SetAttr(mount, 0, item.applyTo(was.mode()), null, null, null, null, null, null))
                        .at(at(path)), 0);
            }
            if (plan.keepsBytes(path, old)) {
                mtimeNs = was.mtimeNs();
                checksum = plan.stored.content(old).checksum().isEmpty()
                        ? checksum
                        : plan.stored.content(old).checksum();
            }
        }
        for (ContentChange change : ContentChange.replacing(content.withChecksum(checksum))) {
            add(Change.of(new Mutation.WriteContent(mount, 0, change, mtimeNs)).at(at(path)),
                    content.data().length + (long) EXTENT_BYTES * change.added().size());
        }
    }

    /** Replaces a hard link by a file with the same attributes, so that a write does not change the other names. */
    private void separate(String path, String old, Attributes was) {
        List<Xattr> xattrs = dataset.namespace().stat(mount, at(old), Set.of(Stat.Part.XATTRS), baseVersion).xattrs();
        add(Change.unlink(mount, at(path)), 0);
        create(path, was.mode(), was);
        xattrs.forEach(xattr -> add(Change
                .of(new Mutation.SetXattr(mount, 0, xattr.name(), xattr.value(), Mutation.XattrMode.ANY)).at(at(path)),
                xattr.value().length));
        // A write removes an outdated ETag only if an earlier transaction has set it.
        batch.endTransaction();
    }

    private void create(String path, int mode, Attributes owner) {
        Item item = plan.folder.item(path);
        byte[] target = item.type() == FileType.SYMLINK ? item.digest().getBytes(UTF_8) : null;
        add(Change.create(mount, at(path),
                new NewInode(item.type(), mode, owner.uid(), owner.gid(), 0, 0, null, target)),
                target == null ? 0 : target.length);
    }

    private EntryPath at(String path) {
        return EntryPath.below(top.inode(), path).with(EntryPath.Symlinks.NONE);
    }

    private EntryPath aside(String path) {
        return at(Staging.PREFIX + FileTree.fingerprint(path));
    }

    private void add(Change step, long payloadBytes) {
        batch.add(step, payloadBytes);
    }

    @Override
    public void close() {
        try (syncs) {
            takeBatch().close();
        }
    }
}
