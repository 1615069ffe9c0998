package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileContent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.kv.KvOptions;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bytes that an ordinary user gets at a version that only fixed snapshots keep. */
class LabelledContentsTest {

    private static final Content SECRET = Content.inline("KEY=1".getBytes(StandardCharsets.UTF_8));

    private final ContentFixture t = new ContentFixture();
    private final LocalNamespace admin = t.fs.namespace();
    private final AccessControl access = new AccessControl(admin, false);
    private final long shared = t.fs.mkdir(ROOT, "v");
    private final long inbox = t.fs.mkdir(shared, "inbox");
    private final long photos = t.fs.mkdir(shared, "photos");
    private final long hidden = t.fs.mkdir(ROOT, "hr");

    @BeforeEach
    void inviteReader() {
        admin.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore("/blobs"));
        admin.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
        admin.users().create("root", null, true);
        admin.users().create("ann", null, false);
        admin.users().grant("ann", MOUNT, shared, Privilege.WRITE);
    }

    @AfterEach
    void close() {
        t.close();
    }

    private long label(long directory, String label) {
        return admin.createFixedSnapshot(MOUNT, directory, label, "", "", false).readVersion();
    }

    /** Returns whether the user gets the bytes of a file, after checking that all kinds of reads agree. */
    private boolean reads(long file, long version) {
        LocalNamespace ann = access.as("ann");
        Content content = t.read(file, version);
        boolean isListed = ann.contents().readAll(MOUNT, List.of(file), version).getFirst() != null;
        assertEquals(isListed,
                succeeds(Reason.PERMISSION_DENIED, () -> ann.contents().read(MOUNT, file, 0, 0, 1, version)));
        ContentDirPage page = ann.contents().readDirPlus(MOUNT, admin.lookupInode(MOUNT, file, version).parent(), null,
                100, version);
        assertEquals(isListed,
                page.contents().get(page.page().entries().stream().map(Entry::inode).toList().indexOf(file)) != null);
        for (Extent extent : content.extents()) {
            assertEquals(isListed, succeeds(Reason.NOT_PERMITTED, () -> access.blobRights("ann").requireRead(MOUNT,
                    List.of(new BlobTransfers.Range(file, version, extent)))));
        }
        try (NamespaceView view = ann.view(version);
                Rows<FileContent> rows = view.scanContents(MOUNT, file, file + 1)) {
            assertEquals(isListed || content.data().length == 0, rows.next() != null);
            Content metadata = view.content(MOUNT, file, Long.MAX_VALUE, 0, 1).content();
            assertEquals(content.size(), metadata.size());
            assertTrue(isListed || metadata.data().length == 0);
        }
        return isListed;
    }

    private static boolean succeeds(Reason otherwise, Runnable call) {
        try {
            call.run();
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != otherwise) {
                throw e;
            }
            return false;
        }
    }

    @Test
    void aLabelDoesNotServeFilesThatWereMovedAwayOrDeleted() {
        BlobId blob = t.upload();
        long salaries = t.file(inbox, "salaries.csv", blob);
        long env = t.file(inbox, ".env", SECRET);
        long unchanged = t.file(inbox, "notes", SECRET);
        long photo = t.file(photos, "cat", t.upload());
        long v1 = label(photos, "v1");
        t.fs.rename(inbox, "salaries.csv", hidden, "salaries.csv");
        t.fs.unlink(inbox, ".env");
        t.fs.unlink(photos, "cat");
        assertTrue(reads(salaries, v1) && reads(env, v1), "the retention period keeps the whole version");

        t.expire();
        assertEquals(List.of(false, false, true, true),
                Stream.of(salaries, env, unchanged, photo).map(file -> reads(file, v1)).toList());
        assertEquals(SECRET, access.as("root").contents().read(MOUNT, env, 0, 0, 1, v1).content());

        LocalNamespace ann = access.as("ann");
        FileName copy = FileName.of("copy");
        for (Runnable call : List.<Runnable>of(() -> ann.cloneSubtree(MOUNT, inbox, v1, shared, copy, _ -> {}),
                () -> ann.drafts().create(MOUNT, inbox, v1, shared, copy, _ -> {}),
                () -> ann.rollback(MOUNT, env, v1, inbox, copy, _ -> {}),
                () -> ann.restoreSubtree(MOUNT, inbox, v1, RestoreResult.Missing.REFUSE, _ -> {}))) {
            assertEquals(Reason.PERMISSION_DENIED, refusal(call));
        }
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ann.apply(new Mutation.WriteContent(MOUNT, unchanged,
                new ContentChange.Replace(Content.ofExtents(10, List.of(new Extent(0, 10, blob, 0))))), null)));
        ann.cloneSubtree(MOUNT, photos, v1, shared, copy, _ -> {});
    }

    @Test
    void anotherSnapshotThatCoversAFileKeepsItReadable() {
        long file = t.file(inbox, "f", SECRET);
        long before = label(inbox, "before");
        long v1 = label(photos, "v1");
        long plain = admin.snapshotSubtree(MOUNT, photos, "plain").readVersion();
        t.fs.unlink(inbox, "f");
        t.expire();
        assertTrue(reads(file, plain), "an ordinary snapshot covers the whole mount");
        admin.retireSnapshot(MOUNT, photos, plain);
        assertTrue(reads(file, v1));
        admin.retireSnapshot(MOUNT, inbox, before, true);
        assertFalse(reads(file, v1));
    }

    @Test
    void theTargetsOfSymlinksStayReadable() {
        long pool = t.fs.mkdir(shared, "pool");
        long direct = t.file(inbox, "direct", t.upload());
        long below = t.file(pool, "below", SECRET);
        long chained = t.file(inbox, "chained", SECRET);
        long other = t.file(inbox, "other", SECRET);
        t.fs.symlink(photos, "a", "../inbox/direct");
        t.fs.symlink(photos, "b", "../pool");
        t.fs.symlink(photos, "dangling", "../none");
        t.fs.symlink(pool, "c", "../inbox/chained");
        t.fs.symlink(pool, "loop", ".");
        long v1 = label(photos, "v1");
        t.fs.rename(shared, "inbox", hidden, "inbox");
        t.fs.unlink(pool, "below");
        t.expire();
        assertEquals(List.of(true, true, true, false),
                Stream.of(direct, below, chained, other).map(file -> reads(file, v1)).toList());
    }

    /** The state of a file in the model. */
    private record ModelFile(long directory, FileName name, Content content) {}

    /** A snapshot in the model. An ordinary one has the directory 0. */
    private record ModelSnapshot(SnapshotInfo info, long directory, Map<Long, ModelFile> files) {

        boolean covers(ModelFile file) {
            return directory == 0 || directory == file.directory;
        }

        boolean holds(ModelFile file) {
            return info.rootInode() == file.directory;
        }
    }

    /** Extends the model of {@code BlobRightsModelTest} beyond the retention period, which needs a manual clock. */
    @Test
    void aUserGetsExactlyTheBytesOfTheModel() {
        TestSeed.check(getClass(), random -> {
            List<Long> directories = List.of(inbox, photos, hidden);
            Map<Long, ModelFile> files = new TreeMap<>();
            List<ModelSnapshot> snapshots = new ArrayList<>();
            Set<Boolean> outcomes = new TreeSet<>();
            for (int step = 0; step < Tier.size(400, 4_000); step++) {
                long directory = directories.get(random.nextInt(directories.size()));
                String name = "n" + step;
                long inode = files.isEmpty() ? 0 : List.copyOf(files.keySet()).get(random.nextInt(files.size()));
                ModelFile file = files.get(inode);
                Content content = random.nextBoolean()
                        ? Content.inline(name.getBytes(StandardCharsets.UTF_8))
                        : Content.ofExtents(10, List.of(new Extent(0, 10, t.upload(), 0)));
                switch (files.size() < 4 ? 0 : 1 + random.nextInt(7)) {
                    case 0 -> files.put(t.file(directory, name, content),
                            new ModelFile(directory, FileName.of(name), content));
                    case 1 -> {
                        t.change(inode, new ContentChange.Replace(content));
                        files.put(inode, new ModelFile(file.directory, file.name, content));
                    }
                    case 2 -> {
                        t.fs.rename(file.directory, file.name.toString(), directory, name);
                        files.put(inode, new ModelFile(directory, FileName.of(name), file.content));
                    }
                    case 3 -> t.fs.unlink(files.remove(inode).directory, file.name.toString());
                    case 4, 5 -> snapshots.add(random.nextInt(5) == 0
                            ? new ModelSnapshot(admin.snapshotSubtree(MOUNT, directory, name), 0, Map.copyOf(files))
                            : new ModelSnapshot(admin.createFixedSnapshot(MOUNT, directory, name, "", "", false),
                                    directory, Map.copyOf(files)));
                    default -> {
                        while (snapshots.size() > 5) {
                            SnapshotInfo retired = snapshots.remove(random.nextInt(snapshots.size())).info;
                            admin.retireSnapshot(MOUNT, retired.rootInode(), retired.readVersion(), true);
                        }
                        t.fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
                        if (random.nextInt(4) == 0) {
                            t.drain();
                        }
                        snapshots.forEach(snapshot -> outcomes.addAll(check(snapshot, snapshots, files)));
                    }
                }
            }
            assertEquals(Set.of(false, true), outcomes);
        });
    }

    private Set<Boolean> check(ModelSnapshot snapshot, List<ModelSnapshot> all, Map<Long, ModelFile> current) {
        Set<Boolean> outcomes = new TreeSet<>();
        snapshot.files.forEach((inode, file) -> {
            Predicate<ModelFile> hasBytes = other -> other != null && other.directory != hidden
                    && other.content.equals(file.content);
            boolean expected = file.directory != hidden && (hasBytes.test(current.get(inode)) || all.stream()
                    .anyMatch(one -> hasBytes.test(one.files.get(inode)) && one.covers(one.files.get(inode))));
            long version = snapshot.info.readVersion();
            boolean actual = false;
            try {
                actual = access.as("ann").contents().readAll(MOUNT, List.of(inode), version).getFirst() != null;
                assertEquals(actual, file.directory != hidden && reads(inode, version));
            } catch (NamespaceException e) {
                // Outside the snapshot's tree, the collector can release the blob of the file, or that of another
                // file in the listing of its directory.
                assertEquals(Reason.VERSION_TOO_OLD, e.reason());
                assertFalse(snapshot.holds(file), e.getMessage());
                if (!hasBytes.test(current.get(inode)) && all.stream()
                        .noneMatch(one -> hasBytes.test(one.files.get(inode)) && one.holds(one.files.get(inode)))) {
                    return;
                }
            }
            assertEquals(expected, actual, () -> file + " at " + snapshot);
            outcomes.add(actual);
        });
        return outcomes;
    }

    @Test
    void aLabelOfAnotherMountPublishesNothing() {
        admin.users().grant("ann", MOUNT, ROOT, Privilege.READ);
        long env = t.file(inbox, ".env", SECRET);
        admin.registerMount("other");
        long v1 = admin.createFixedSnapshot("other", ROOT, "v1", "", "", false).readVersion();
        t.fs.unlink(inbox, ".env");
        t.expire();
        assertFalse(reads(env, v1));
    }
}
