package io.nokv.gateway.fuse;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.CountedCalls;
import io.nokv.gateway.SecuredServer;
import io.nokv.gateway.ServedSnapshot;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader with a grant on one directory mounts it, at a snapshot or as it is now. */
@Tag(Tier.SYSTEM)
class SnapshotMountTest {
    private static final int READ_ONLY = 02000000;
    /** The calls with which a mount verifies its snapshot. */
    private static final String[] PERIODIC = {"getAttr", "resolveVersion"};

    @TempDir
    static Path directory;
    private static SecuredServer server;
    private static LocalNamespace namespace;
    private static int users;

    private String user;
    private String top;
    private long inode;
    private Path mounted;
    private NamespaceClient client;
    private CountedCalls calls;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        server = new SecuredServer(directory,
                MountStorage.NONE.withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString()));
        namespace = server.namespace();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void connect() throws IOException {
        user = "user" + ++users;
        top = "/" + user;
        server.createUser(user, top, Privilege.READ);
        inode = inode("");
        mounted = Files.createDirectory(directory.resolve(user));
        client = NamespaceClient.connect(server.options(user, SecuredServer.PASSWORD));
        calls = new CountedCalls(client);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private long inode(String path) {
        return namespace.stat(MOUNT, EntryPath.of(top + path), 0).entry().inode();
    }

    private void create(Map<String, Content> files) {
        List<Operation> steps = new ArrayList<>();
        files.forEach((name, content) -> {
            steps.add(Change.create(MOUNT, EntryPath.of(top + "/" + name), NewInode.file(0644))
                    .creatingParents(NewInode.directory(0755)));
            steps.add(new Mutation.WriteContent(MOUNT, Mutation.resultOf(steps.size() - 1),
                    new ContentChange.Replace(content)));
        });
        namespace.transact(steps, null);
    }

    private static Content text(String text) {
        return Content.inline(text.getBytes(UTF_8));
    }

    private TestMount mount(String snapshot) throws IOException {
        return TestMount.of(mounted, calls.namespace(),
                ServedSnapshot.resolve(client, MOUNT, EntryPath.of(top), snapshot));
    }

    /** Returns 0 if a file can be opened, or the errno. */
    private static int openError(Path file) {
        int descriptor = (int) Linux.call("open", file.toString(), READ_ONLY);
        if (descriptor >= 0) {
            Linux.call("close", descriptor);
        }
        return Math.max(0, -descriptor);
    }

    private static long count(Path directory) throws IOException {
        try (Stream<Path> names = Files.list(directory)) {
            return names.count();
        }
    }

    @Test
    void anEpochCostsACallForEachPageOfAListingAndTheNextCostsNone() throws IOException {
        Map<String, Content> files = new TreeMap<>();
        for (int i = 0; i < 1_100; i++) {
            files.put("wide/" + i, text("wide/" + i));
        }
        create(files);
        namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, user);
        namespace.apply(new Mutation.RemoveSubtree(MOUNT, inode, FileName.of("wide")), null);
        create(Map.of("wide/later", text("later")));
        try (TestMount _ = mount(user)) {
            calls.take();
            for (Map<String, Integer> expected : List.of(Map.of("readDirPlus", 3), Map.<String, Integer>of())) {
                Map<String, Content> read = new TreeMap<>();
                try (Stream<Path> tree = Files.walk(mounted)) {
                    for (Path file : tree.filter(Files::isRegularFile).toList()) {
                        read.put(mounted.relativize(file).toString(), Content.inline(Files.readAllBytes(file)));
                    }
                }
                assertEquals(files, read);
                assertEquals(expected, calls.take(PERIODIC));
            }
            assertFalse(Files.exists(mounted.resolve("wide/later")));
            assertFalse(Files.exists(mounted.resolve("wide/later")));
            assertEquals(Map.of("stat", 1), calls.take(PERIODIC));
        }
    }

    @Test
    void aWriterReadsBlobsLinksAndAttributesAndWritesNothing() throws IOException {
        namespace.users().grant(user, MOUNT, inode, Privilege.WRITE);
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        try (MountContents contents = MountContents.open(namespace, MOUNT,
                ContentOptions.DEFAULT.withBlobBytes(70_000));
                StagedContent staged = contents.stage(0)) {
            staged.write(bytes, 0, bytes.length);
            create(Map.of("d/large", staged.finish()));
            staged.committed();
        }
        namespace.apply(new Mutation.SetXattr(MOUNT, inode("/d/large"), XattrName.of("user.label"),
                "cat".getBytes(UTF_8), Mutation.XattrMode.ANY), null);
        namespace.apply(
                new Mutation.Create(MOUNT, inode, FileName.of("link"), NewInode.symlink("d/large".getBytes(UTF_8))),
                null);
        long version = namespace.snapshotSubtree(MOUNT, inode, "").readVersion();
        namespace.apply(new Mutation.WriteContent(MOUNT, inode("/d/large"), new ContentChange.Replace(text("new"))),
                null);
        try (TestMount _ = mount(Long.toString(version))) {
            assertEquals(1, count(mounted.resolve("d")));
            assertArrayEquals(bytes, Files.readAllBytes(mounted.resolve("link")));
            assertArrayEquals("cat".getBytes(UTF_8),
                    (byte[]) Files.getAttribute(mounted.resolve("d/large"), "user:label"));
            assertEquals(0, Files.getFileStore(mounted).getUsableSpace());
            assertEquals(-Errno.EROFS,
                    (int) Linux.call("open", mounted.resolve("d/large").toString(), Descriptor.READ_WRITE));
            assertEquals(-Errno.EROFS, (int) Linux.call("mkdir", mounted.resolve("new").toString(), 0755));
        }
        List<String> reads = List.of("mount", "stat", "read", "readDirPlus", "getXattr", "listXattrs", "chargedUsage",
                "transfers");
        Map<String, Integer> made = calls.take(PERIODIC);
        assertTrue(reads.containsAll(made.keySet()), made::toString);
    }

    @Test
    void aMovedLabelChangesNothingButTheRetirementFailsEvenCachedReads() throws IOException {
        create(Map.of("f", text("first")));
        SnapshotInfo first = namespace.snapshotSubtree(MOUNT, inode, "v1");
        Path file = mounted.resolve("f");
        try (TestMount _ = mount("v1");
                Descriptor open = Descriptor.open(file, READ_ONLY);
                Arena arena = Arena.ofConfined()) {
            namespace.apply(new Mutation.WriteContent(MOUNT, inode("/f"), new ContentChange.Replace(text("second"))),
                    null);
            namespace.snapshotSubtree(MOUNT, inode, "v1");
            for (int check = 0; check < 2; check++) {
                calls.take();
                Await.until("the mount verifies its snapshot", () -> calls.take().containsKey("resolveVersion"));
            }
            assertEquals("first", open.read());
            namespace.retireSnapshot(MOUNT, inode, first.readVersion());
            Await.until("the cached pages are dropped", () -> open.call("pread", arena.allocate(8), 8, 0) < 0);
            assertEquals(Errno.ESTALE, openError(file));
            assertEquals(Errno.ESTALE, openError(mounted));
        }
        assertEquals(Reason.SNAPSHOT_NOT_FOUND,
                assertThrows(NamespaceException.class, () -> mount(Long.toString(first.readVersion()))).reason());
    }

    /** With another grant, the server reports the directory as missing, and without one the mount. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevokedGrantFailsListingsUntilItIsGivenAgain(boolean hasAnotherGrant) throws IOException {
        create(Map.of("d/f", text("secret")));
        namespace.snapshotSubtree(MOUNT, inode, "v1");
        if (hasAnotherGrant) {
            server.createUser(user + "b", top + "b", Privilege.READ);
            namespace.users().grant(user, MOUNT, inode("b"), Privilege.READ);
        }
        Path live = directory.resolve(user + "-live");
        try (TestMount _ = mount("v1");
                TestMount _ = TestMount.on(live, client, inode, null, Duration.ofMinutes(1));
                Descriptor listing = Descriptor.open(live.resolve("d"), READ_ONLY);
                Arena arena = Arena.ofConfined()) {
            assertEquals("secret", Files.readString(mounted.resolve("d/f")));
            assertEquals(1, count(live));
            namespace.users().grant(user, MOUNT, inode, null);
            // The first call returns "." and ".." only if it succeeds.
            assertEquals(-Errno.EACCES, listing.call("getdents64", arena.allocate(4_096), 4_096));
            Await.until("the snapshot is hidden", () -> openError(mounted.resolve("d/f")) == Errno.EACCES);
            assertEquals(Errno.EACCES, openError(mounted));
            namespace.users().grant(user, MOUNT, inode, Privilege.READ);
            Await.until("the snapshot is served again", () -> openError(mounted.resolve("d/f")) == 0);
            assertEquals("secret", Files.readString(mounted.resolve("d/f")));
            assertEquals(1, count(live.resolve("d")));
        }
    }

    @Test
    void anOrdinaryReadMakesNoCallAfterTheOpen() throws IOException {
        namespace.users().grant(user, MOUNT, inode, Privilege.WRITE);
        create(Map.of("f", text("bytes"), "g", text("old")));
        try (TestMount _ = TestMount.on(mounted, calls.namespace(), inode, null, Duration.ofMinutes(1))) {
            try (Descriptor file = Descriptor.open(mounted.resolve("f"), READ_ONLY)) {
                assertEquals("bytes", file.read());
            }
            Map<String, Integer> made = calls.take();
            assertEquals(1, made.get("stat"), made::toString);
            assertNull(made.get("read"), made::toString);
            // A second open must not get the references that the first has prefetched.
            try (Descriptor _ = Descriptor.open(mounted.resolve("g"), READ_ONLY)) {
                Await.until("the references are requested", () -> calls.take().containsKey("stat"));
                namespace.apply(new Mutation.WriteContent(MOUNT, inode("/g"), new ContentChange.Replace(text("new"))),
                        null);
                try (Descriptor second = Descriptor.open(mounted.resolve("g"), Descriptor.READ_WRITE)) {
                    assertEquals("new", second.read());
                }
            }
        }
    }
}
