package io.nokv.server.blobs;

import static io.nokv.server.blobs.ServedMount.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.server.blobs.ServedMount.Member;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Users who know every blob id read ranges and add them to their files, over gRPC, in SQL and in pushes, while files and grants change. They must get
 * exactly the bytes of the files that they may read. {@code -Dnokv.steps=N} sets the length.
 */
@Tag(Tier.SYSTEM)
class BlobRightsModelTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", 1_000);
    private static final int DIRECTORIES = 5;
    private static final int BLOB_BYTES = 40;

    /** A file at a version. */
    private record FileState(long inode, long version, long directory, boolean isPrivate, Extent extent) {}

    private final List<FileState> history = new ArrayList<>();
    private final Map<Long, FileState> current = new LinkedHashMap<>();
    private final Set<FileState> inSnapshots = new HashSet<>();
    private final Map<BlobId, byte[]> blobs = new HashMap<>();
    /** The directories of each user. The first one is never revoked. */
    private final Map<String, List<Long>> grants = new HashMap<>();
    private final Map<BlobId, String> creators = new HashMap<>();
    private final Set<String> outcomes = new TreeSet<>();
    private ServedMount mount;
    private Random random;

    @Test
    void nobodyGetsAByteOfAnUnreadableFile(@TempDir Path scratch) throws Exception {
        Replay.run(BlobRightsModelTest.class, "nobodyGetsAByteOfAnUnreadableFile", entropy -> {
            try (ServedMount served = new ServedMount(scratch.resolve("data"), scratch.resolve("blobs"))) {
                mount = served;
                random = new Random(entropy.nextLong());
                play();
            }
            assertEquals(8, outcomes.size(), "each way both succeeds and fails: " + outcomes);
        });
    }

    private void play() throws Exception {
        List<Long> directories = IntStream.range(0, DIRECTORIES).mapToObj(i -> mount.directory("d" + i)).toList();
        List<Member> users = new ArrayList<>();
        for (String name : List.of("ann", "bob", "posix")) {
            long home = mount.directory(name);
            grants.put(name, new ArrayList<>(List.of(home)));
            users.add(mount.member(name, home));
        }
        mount.admin.users().setIdentity("posix", new Identity(1001, 1001, Set.of(), 0));
        for (int step = 0; step < STEPS; step++) {
            Member user = any(users);
            switch (current.isEmpty() ? 0 : random.nextInt(10)) {
                case 0 -> upload(user);
                case 1 -> {
                    Long directory = any(directories);
                    boolean isGranted = !grants.get(user.name()).remove(directory)
                            && grants.get(user.name()).add(directory);
                    mount.admin.users().grant(user.name(), MOUNT, directory, isGranted ? Privilege.WRITE : null);
                }
                case 2, 3 -> change(any(List.copyOf(current.values())), any(directories));
                case 4, 5, 6 -> read(user, any(history));
                default -> copy(user, range(any(history).extent).at(0));
            }
        }
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void record(long inode, long directory, boolean isPrivate, Extent extent) {
        history.add(new FileState(inode, mount.admin.readVersion(), directory, isPrivate, extent));
        current.put(inode, history.getLast());
    }

    private void upload(Member user) {
        // Some blobs are older than the option, so their rows name no file.
        boolean isOld = random.nextInt(4) == 0;
        long directory = any(grants.get(user.name()));
        long file = mount.file(directory);
        byte[] data = new byte[BLOB_BYTES];
        random.nextBytes(data);
        Extent extent = isOld ? uploadDirectly(data) : user.upload(user.begin(), data);
        blobs.put(extent.blob(), data);
        creators.put(extent.blob(), user.name());
        user.commit(file, extent);
        record(file, directory, false, extent);
    }

    private Extent uploadDirectly(byte[] data) {
        mount.admin.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, false);
        BlobId blob = mount.admin.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        String store = mount.admin.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true).storage().blobStore();
        BlobTransfers.Write sealed = ServedMount.sealed(blob, data);
        assertDoesNotThrow(() -> new DirectoryStore(Path.of(store)).write(blob, sealed.bytes(), sealed.length()));
        return new Extent(0, data.length, blob, 0, data.length);
    }

    private void change(FileState file, long directory) {
        FileName name = mount.admin.lookupInode(MOUNT, file.inode, 0).name();
        switch (random.nextInt(10)) {
            case 0 -> {
                mount.admin.createFixedSnapshot(MOUNT, file.directory, "v" + mount.admin.readVersion(), "", "", false);
                current.values().stream().filter(other -> other.directory == file.directory).forEach(inSnapshots::add);
            }
            case 1, 2 -> {
                mount.admin.apply(new Mutation.Unlink(MOUNT, file.directory, name), null);
                current.remove(file.inode);
            }
            case 3, 4 -> {
                mount.admin.apply(new Mutation.Rename(MOUNT, file.directory, name, MOUNT, directory,
                        FileName.of("moved" + history.size()), Mutation.RenameMode.NO_REPLACE), null);
                record(file.inode, directory, file.isPrivate, file.extent);
            }
            default -> {
                // The administrator shares a part of the file, or keeps only that part.
                boolean isNew = random.nextInt(3) > 0;
                boolean isPrivate = random.nextBoolean();
                long inode = isNew ? mount.file(directory) : file.inode;
                Extent part = file.extent.clip(0, 1 + random.nextLong(file.extent.length()));
                mount.admin.transact(List.of(
                        new Mutation.SetAttr(MOUNT, inode, isPrivate ? 0622 : 0666, null, null, null, null, null, null),
                        new Mutation.WriteContent(MOUNT, inode,
                                new ContentChange.Replace(Content.ofExtents(part.end(), List.of(part))))),
                        null);
                record(inode, isNew ? directory : file.directory, isPrivate, part);
            }
        }
    }

    /** Returns a part of an extent, or a range that can reach beyond it. */
    private Extent range(Extent of) {
        long start = random.nextLong(of.length());
        long limit = random.nextBoolean() ? of.length() : BLOB_BYTES - of.blobOffset();
        return new Extent(start, 1 + random.nextLong(limit - start), of.blob(), of.blobOffset() + start,
                of.checksumOffset());
    }

    private boolean covers(Member user, Collection<FileState> files, Extent wanted) {
        return LongStream.range(wanted.blobOffset(), wanted.blobOffset() + wanted.length())
                .allMatch(at -> files.stream()
                        .anyMatch(file -> file.extent.blob().equals(wanted.blob()) && mayRead(user, file)
                                && file.extent.blobOffset() <= at
                                && at < file.extent.blobOffset() + file.extent.length()));
    }

    private boolean mayRead(Member user, FileState file) {
        return grants.get(user.name()).contains(file.directory) && !(file.isPrivate && user.name().equals("posix"));
    }

    private void read(Member user, FileState file) throws Exception {
        // A user can also name a readable file with the blob of another.
        Extent other = any(history).extent;
        Extent wanted = range(random.nextInt(4) == 0 && !other.blob().equals(file.extent.blob()) ? other : file.extent);
        boolean expected = covers(user,
                Stream.concat(Stream.of(file), Stream.ofNullable(current.get(file.inode))).toList(), wanted);
        assertEquals(expected, succeeds("read", () -> assertArrayEquals(
                Arrays.copyOfRange(blobs.get(wanted.blob()), (int) wanted.blobOffset(),
                        (int) (wanted.blobOffset() + wanted.length())),
                user.read(file.inode, file.version, wanted))), () -> user.name() + " reads " + wanted + " of " + file);
    }

    private void copy(Member user, Extent wanted) throws Exception {
        long directory = any(grants.get(user.name()));
        long file = mount.file(directory);
        String way = any(List.of("gRPC", "gRPC", "gRPC", "SQL", "push"));
        boolean succeeded = succeeds(way, () -> {
            switch (way) {
                case "SQL" -> update(user, file, wanted);
                case "push" -> user.client().drafts().stagePatch(MOUNT,
                        new Patch(directory, file, 1, mount.admin.readVersion(), new CommitLabel("pushed", "", "")), 0,
                        PatchEdit.file("pushed", 0644, 0, Content.ofExtents(wanted.end(), List.of(wanted))));
                default -> user.commit(file, wanted);
            }
        });
        String story = user.name() + " copies " + wanted + " by " + way;
        if (succeeded) {
            boolean isOwn = creators.get(wanted.blob()).equals(user.name())
                    && history.stream().anyMatch(old -> old.extent.blob().equals(wanted.blob()) && mayRead(user, old));
            assertTrue(isOwn || covers(user, history, wanted), story);
        } else {
            assertFalse(covers(user, Stream.concat(current.values().stream(), inSnapshots.stream()).toList(), wanted),
                    story);
        }
        if (succeeded && !way.equals("push")) {
            record(file, directory, false, wanted);
        }
    }

    private void update(Member user, long file, Extent extent) throws SQLException {
        try (Connection sql = DriverManager.getConnection("jdbc:nokv://" + mount.server.jdbcAddress() + "/" + MOUNT,
                user.name(), ServedMount.PASSWORD);
                PreparedStatement update = sql
                        .prepareStatement("UPDATE files SET content = CAST(? AS jsonb) WHERE inode = ?")) {
            update.setString(1,
                    "{\"kind\":\"EXTENTS\",\"size\":%d,\"extents\":[[0,%d,\"%s\",%d,%d]]}".formatted(extent.end(),
                            extent.length(), extent.blob(), extent.blobOffset(), extent.checksumOffset()));
            update.setLong(2, file);
            assertEquals(1, update.executeUpdate());
        }
    }

    private interface Attempt {
        void run() throws SQLException;
    }

    private boolean succeeds(String way, Attempt attempt) throws SQLException {
        try {
            attempt.run();
            outcomes.add(way + " succeeds");
            return true;
        } catch (NamespaceException | SQLException e) {
            if (e instanceof NamespaceException failure
                    ? failure.reason() != Reason.NOT_PERMITTED
                    : !e.getMessage().contains("own upload")) {
                throw e;
            }
            outcomes.add(way + " fails");
            return false;
        }
    }
}
