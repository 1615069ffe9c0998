package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The owners, modes and ACLs of new entries, compared with those that Linux gives them. */
@Tag(Tier.SYSTEM)
final class PosixDefaultsTest {
    private static final int DIRECTORIES = Tier.size(10, 100);
    private static final int FILES = 10;
    /** Creates random directories, and entries in them as random users. */
    private static final String GROW = """
            r = random.Random(seed)
            for d in directories:
                os.mkdir(d)
                os.chown(d, r.randint(1, 3), r.randint(1, 3))
                os.chmod(d, r.choice([0o777, 0o2777]))
                if r.random() < 0.7:
                    acl(d, *[(tag, 7 if tag == 1 else r.randrange(8)) for tag in r.choice([(1, 4, 32), (1, 2, 4, 8, 16, 32)])])
                for i in range(4):
                    become(r.randint(1, 3), r.randint(1, 3), r.choice([0o22, 0o77, r.randrange(0o1000)]))
                    r.choice([touch, os.mkdir, os.mkfifo])(f"{d}/fuse{i}", r.choice([0o666, 0o777, r.randrange(0o1000)]))
                become(0, 0, 0o22)
            """;
    /** Does as the owner of each directory what the clients without an owner do. */
    private static final String AS_OWNERS = """
            for d in directories:
                become(os.stat(d).st_uid, os.stat(d).st_gid, 0o22)
                for client in "sql", "grpc":
                    os.mkdir(f"{d}/{client}")
                    for i in range(files):
                        touch(f"{d}/{client}/{i}", 0o666)
                touch(f"{d}/private", 0o600)
                os.mkdir(f"{d}/pushed", 0o750)
                touch(f"{d}/pushed/f", 0o644)
            """;
    private static final String LIST = """
            become(0, 0, 0o22)
            for p in sorted(glob.glob("**/*", recursive=True)):
                s = os.stat(p)
                print(p, s.st_uid, s.st_gid, oct(s.st_mode), [(x, os.getxattr(p, x).hex()) for x in sorted(os.listxattr(p)) if "acl" in x])
            """;

    private final Path scratch;

    PosixDefaultsTest(@TempDir Path scratch) {
        this.scratch = scratch;
    }

    private static String python(Path directory, String script) throws Exception {
        return ChildProcess.run(new ProcessBuilder("python3", "-c",
                """
                        import glob, os, random, struct
                        seed, directories, files = %d, [f"d{i}" for i in range(%d)], %d
                        def become(uid, gid, umask):
                            os.seteuid(0); os.setegid(gid); os.seteuid(uid); os.umask(umask)
                        def touch(path, mode):
                            os.close(os.open(path, os.O_CREAT | os.O_WRONLY, mode))
                        def acl(path, *entries):
                            os.setxattr(path, "system.posix_acl_default",
                                struct.pack("<I", 2) + b"".join(struct.pack("<HHi", tag, bits, 9 if tag in (2, 8) else -1) for tag, bits in entries))
                        become(0, 0, 0o22)
                        os.chmod(".", 0o755)
                        """
                        .formatted(RunSeed.get(), DIRECTORIES, FILES) + script)
                .directory(directory.toFile()));
    }

    private MountedNamespace mount(LocalServer server) throws IOException {
        assumeTrue(Linux.call("geteuid") == 0, "only root may act for others");
        return new MountedNamespace(scratch, _ -> new TestServer(server.connect(), () -> {}));
    }

    /** Gives the mount the options that one of an earlier release has. */
    private static LocalServer withoutOptions(LocalServer server) {
        for (MountOption option : MountOption.values()) {
            server.database().namespace().contents().setOption(MOUNT, option, false);
        }
        return server;
    }

    private static void createWithoutOwner(LocalServer server, NamespaceClient client, String directory)
            throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/" + MOUNT);
                Statement sql = connection.createStatement()) {
            sql.execute("INSERT INTO files (path) VALUES " + IntStream.range(0, FILES)
                    .mapToObj(i -> "('" + directory + "/sql/" + i + "')").collect(Collectors.joining(",")));
            sql.execute("INSERT INTO files (path, mode) VALUES ('" + directory + "/private', " + 0600 + ")");
        }
        long parent = client.apply(Change.create(MOUNT, EntryPath.of(directory + "/grpc"),
                NewInode.directory(0755).omittingAll()), null).entry().inode();
        client.transact(IntStream.range(0, FILES).mapToObj(i -> new Mutation.Create(MOUNT, parent,
                FileName.of(Integer.toString(i)), NewInode.file(0644).omittingAll())).toList(), null);
    }

    private void push(LocalServer server, String directory) throws Exception {
        Path folder = Files.createTempDirectory(scratch, "folder");
        Files.setAttribute(folder, "unix:mode", 0750);
        Files.setAttribute(Files.writeString(folder.resolve("f"), "x"), "unix:mode", 0644);
        CapturedRun
                .of("push", folder.toString(), directory + "/pushed", "--label", "v1", "--addr", server.grpcAddress())
                .expect(0);
    }

    @Test
    void newEntriesAreThoseOfLinux() throws Exception {
        try (LocalServer server = LocalServer.start(scratch.resolve("data")); MountedNamespace t = mount(server)) {
            List<String> expected = python(Files.createDirectory(scratch.resolve("local")), GROW + AS_OWNERS + LIST)
                    .lines().toList();
            python(t.mounted, GROW);
            t.client.contents().setStorage(MOUNT, t.client.mount(MOUNT).storage()
                    .withBlobStore(Files.createDirectories(scratch.resolve("contents")).toString()));
            for (int i = 0; i < DIRECTORIES; i++) {
                createWithoutOwner(server, t.client, "/d" + i);
                push(server, "/d" + i);
            }
            assertTrue(expected.size() > DIRECTORIES * FILES);
            assertIterableEquals(expected, python(t.mounted, LIST).lines().toList(),
                    "./nokv test PosixDefaultsTest --seed " + RunSeed.get());
        }
    }

    @Test
    void membersShareTheirFilesOnlyAfterTheMountHasOptedIn() throws Exception {
        String share = """
                become(1, 9, 0o22); touch("team/%1$s", 0o666)
                become(2, 9, 0o22); print(os.access("team/%1$s", os.W_OK, effective_ids=True))
                """;
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                MountedNamespace t = mount(withoutOptions(server))) {
            python(t.mounted, "os.mkdir('team'); os.chown('team', 5, 9); os.chmod('team', 0o775);"
                    + " acl('team', (1, 7), (4, 5), (8, 7), (16, 7), (32, 5))");
            assertEquals("False", python(t.mounted, share.formatted("before")).strip());
            createWithoutOwner(server, t.client, "/team");
            for (String path : List.of("team/sql/0", "team/grpc/0")) {
                assertEquals(Map.of("uid", 0, "gid", 0, "mode", 0100644),
                        Files.readAttributes(t.mounted.resolve(path), "unix:uid,gid,mode"));
            }

            t.client.contents().setOption(MOUNT, MountOption.POSIX_DEFAULTS, true);
            assertEquals("True", python(t.mounted, share.formatted("after")).strip());
            assertEquals(List.of(0, 0, 0644), create(t, "/team/explicit", NewInode.file(0644)));
            assertEquals(List.of(1, 9, 0664), CallContext.of(new Identity(1, 9, Set.of(), 0077))
                    .call(() -> create(t, "/team/identified", NewInode.file(0644).omittingAll())));
            assertEquals(Reason.INVALID_ARGUMENT, assertThrows(NamespaceException.class, () -> create(t, "/team/setuid",
                    NewInode.file(0755).omitting(new NewInode.Omitted(true, true, 04000)))).reason());
        }
    }

    private static List<Integer> create(MountedNamespace t, String path, NewInode inode) {
        Attributes created = t.client.apply(Change.create(MOUNT, EntryPath.of(path), inode), null).entry().attributes();
        return List.of(created.uid(), created.gid(), created.mode());
    }
}
