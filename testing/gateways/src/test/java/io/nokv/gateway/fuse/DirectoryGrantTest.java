package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.SecuredServer;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.ServerArguments;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.project.Environment;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.project.StoredLogins;
import io.nokv.server.tls.CertificateFiles;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A mount of a user who has a grant on one directory only. */
@Tag(Tier.SYSTEM)
class DirectoryGrantTest {
    @Test
    void readsStartNoSync(@TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = scratch.resolve("mounted");
        try (SecuredServer server = new SecuredServer(scratch, MountStorage.NONE)) {
            server.createUser("ada", "/home", Privilege.WRITE);
            long home = server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/home"), 0).entry().inode();
            int files = 100;
            for (int i = 0; i < files; i++) {
                server.namespace().apply(
                        Change.create(SecuredServer.MOUNT, EntryPath.of("/home/" + i), NewInode.file(0644)), null);
            }
            try (NamespaceClient client = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD));
                    TestMount _ = TestMount.on(mounted, client, home, scratch.resolve("blobs"),
                            Duration.ofMinutes(1))) {
                long start = System.nanoTime();
                long before = server.syncs();
                for (int i = 0; i < files; i++) {
                    assertEquals("", Files.readString(mounted.resolve(Integer.toString(i))));
                }
                long syncs = server.syncs() - before;
                // The server syncs all opens together every 200 ms, and the mount once a second.
                assertTrue(syncs <= 2 + (System.nanoTime() - start) / 160_000_000, syncs + " syncs");
            }
        }
    }

    @Test
    void theErrorForAMissingRootHasACommandForEachGrantedDirectory(@TempDir Path scratch) throws IOException {
        try (SecuredServer server = new SecuredServer(scratch,
                MountStorage.NONE.withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()))) {
            server.createUser("ada", "/teams/vision", Privilege.WRITE);
            server.createUser("staff", "/shared data", Privilege.READ);
            server.createUser("bob", "/teams/secret", Privilege.WRITE);
            server.namespace().users().setMember("ada", "staff", true);
            server.createUser("former", "/removed", Privilege.READ);
            server.namespace().users().setMember("ada", "former", true);
            server.namespace().apply(
                    new Mutation.RemoveSubtree(SecuredServer.MOUNT, Namespace.ROOT_INODE, FileName.of("removed")),
                    null);
            List<String> command = new ArrayList<>(List.of("fuse", scratch.toString(), "--addr", server.address()));
            command.addAll(server.arguments("ada"));
            String prefix = "  nokv " + String.join(" ", command) + " --path ";
            for (List<String> more : List.of(List.of("--path", "/teams/secret"), List.of("--path=/no"))) {
                String error = CapturedRun.of(Stream.concat(command.stream(), more.stream()).toArray(String[]::new))
                        .expect(1).err();
                assertEquals(List.of(prefix + "'/shared data'", prefix + "/teams/vision"),
                        error.lines().skip(1).toList(), error);
            }
        }
    }

    @Test
    void aHiddenRootShowsTheGrantedDirectories(@TempDir Path scratch) throws Exception {
        TestMount.assumeMountable();
        Path mounted = Files.createDirectory(scratch.resolve("mounted"));
        try (SecuredServer server = new SecuredServer(scratch,
                MountStorage.NONE.withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()))) {
            server.createUser("ada", "/teams/vision", Privilege.WRITE);
            server.createUser("staff", "/shared data", Privilege.WRITE);
            server.createUser("bob", "/teams/secret", Privilege.WRITE);
            server.namespace().users().setMember("ada", "staff", true);
            List<String> command = new ArrayList<>(List.of("fuse", mounted.toString(), "--addr", server.address()));
            command.addAll(server.arguments("ada"));
            try (ChildProcess fuse = new ChildProcess(Jvm.nokv().command(command.toArray(String[]::new)),
                    scratch.resolve("fuse.log"))) {
                fuse.awaitLine("mounted on ");
                assertArrayEquals(new String[]{"shared data", "teams"}, mounted.toFile().list());
                assertArrayEquals(new String[]{"vision"}, mounted.resolve("teams").toFile().list());
                assertThrows(NoSuchFileException.class, () -> Files.size(mounted.resolve("teams/secret")));
                assertThrows(AccessDeniedException.class, () -> Files.createFile(mounted.resolve("teams/new")));
                Path file = Files.move(Files.writeString(mounted.resolve("teams/vision/f"), "bytes"),
                        mounted.resolve("shared data/f"));
                assertEquals(5, server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/shared data/f"), 0).entry()
                        .attributes().size());
                assertTrue(Files.getFileStore(mounted).getUsableSpace() > 0);

                server.namespace().users().setMember("ada", "staff", false);
                assertThrows(AccessDeniedException.class, () -> Files.size(file));
                assertArrayEquals(new String[]{"teams"}, mounted.toFile().list());
                fuse.terminate();
            } finally {
                Linux.call("umount2", mounted.toString(), 2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevokedFileIsNotReportedAsMissing(boolean leases, @TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = scratch.resolve("mounted");
        try (SecuredServer server = new SecuredServer(scratch, MountStorage.NONE)) {
            server.createUser("ada", "/home", Privilege.WRITE);
            server.createUser("staff", "/runs", Privilege.WRITE);
            server.namespace().users().setMember("ada", "staff", true);
            long runs = server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/runs"), 0).entry().inode();
            try (NamespaceClient client = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD));
                    TestMount _ = TestMount.on(mounted, client, runs, scratch.resolve("blobs"), Duration.ofMinutes(1),
                            new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE, leases), System::nanoTime,
                            Protocol.ALL_FEATURES)) {
                Path checkpoint = Files.createFile(mounted.resolve("checkpoint"));
                assertThrows(NoSuchFileException.class, () -> Files.size(mounted.resolve("missing")));
                server.namespace().users().setMember("ada", "staff", false);
                assertThrows(AccessDeniedException.class, () -> Files.size(checkpoint));
            }
        }
    }

    @Test
    void aDirectoryThatBecomesPrivateRecallsTheLeasesBelowIt(@TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = scratch.resolve("mounted");
        try (SecuredServer server = new SecuredServer(scratch, MountStorage.NONE)) {
            server.createUser("ada", "/home", Privilege.WRITE);
            server.createUser("ben", "/home", Privilege.WRITE);
            server.namespace().contents().setOption(SecuredServer.MOUNT, MountOption.PRIVATE_FILES, true);
            try (NamespaceClient ada = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD));
                    NamespaceClient ben = NamespaceClient.connect(server.options("ben", SecuredServer.PASSWORD))) {
                long inner = ada.apply(
                        Change.create(SecuredServer.MOUNT, EntryPath.of("/home/keys/inner/file"), NewInode.file(0644))
                                .creatingParents(NewInode.directory(0755)),
                        null).entry().parent();
                long keys = ada.lookupInode(SecuredServer.MOUNT, inner, 0).parent();
                try (TestMount _ = TestMount.on(mounted, ben, inner, scratch.resolve("blobs"), Duration.ofMinutes(1),
                        new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE, true), System::nanoTime,
                        Protocol.ALL_FEATURES)) {
                    // Ben's own change leaves his lease valid.
                    Path own = Files.createFile(mounted.resolve("own"));
                    assertEquals(0, Files.size(own));
                    ada.apply(new Mutation.SetAttr(SecuredServer.MOUNT, keys, 0700, null, null, null, null, null, null),
                            null);
                    assertThrows(AccessDeniedException.class, () -> Files.size(own));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMountTakesANewPasswordFromWhereItReadTheOldOne(boolean isStored, @TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = Files.createDirectory(scratch.resolve("mounted"));
        Path file = scratch.resolve("ada.txt");
        Path authority = SecuredServer.TLS.resolve("ca.crt");
        Environment environment = new Environment(scratch, Map.of("HOME", scratch.toString()));
        try (SecuredServer server = new SecuredServer(scratch,
                MountStorage.NONE.withBlobStore(scratch.resolve("blobs").toString()))) {
            server.createUser("ada", "/home", Privilege.WRITE);
            server.namespace().contents().setOption(SecuredServer.MOUNT, MountOption.SERVE_BLOBS, true);
            new DirectoryStore(scratch.resolve("blobs")).create();
            try (MountContents owner = MountContents.open(server.namespace(), SecuredServer.MOUNT,
                    ContentOptions.DEFAULT)) {
                owner.claimStore(false);
            }
            long home = server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/home"), 0).entry().inode();
            StoredLogins logins = new StoredLogins(environment);
            Consumer<String> store = password -> {
                assertDoesNotThrow(() -> Files.writeString(file, password));
                logins.add(ServerUrl.parse("nokv://" + server.address(), "the test", scratch), new StoredLogins.Entry(
                        new Login("ada", password), logins.addAuthority(CertificateFiles.read(authority))));
            };
            Consumer<String> set = password -> server.namespace().users().alter("ada",
                    ScramVerifier.of(password, new byte[ScramVerifier.SALT_BYTES]), null, null);
            store.accept(SecuredServer.PASSWORD);
            NamespaceClientOptions options = CommandLine.populateCommand(new ServerArguments(), isStored
                    ? new String[0]
                    : new String[]{"--sslrootcert=" + authority, "--user=ada", "--password-file=" + file})
                    .at(List.of(HostPort.parse(server.address())), NokvConfig.defaults().tls(), environment)
                    .connect(Duration.ofMinutes(1), 10_000, false);
            try (NamespaceClient connection = NamespaceClient.connectForSerialCalls(options);
                    NamespaceClient unconnected = NamespaceClient.connect(options)) {
                RetryPolicy retries = RetryPolicy.persistent(options.deadline());
                NamespaceClient client = connection.withRetries(retries);
                MountContents contents = MountContents.open(client, SecuredServer.MOUNT,
                        ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER));
                try (TestMount _ = TestMount.of(contents,
                        () -> FuseMount.mount(client, retries::stop, SecuredServer.MOUNT, home, contents, mounted,
                                new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE)))) {
                    // The old password stays in use while the server accepts it.
                    store.accept("second");
                    Files.writeString(mounted.resolve("before"), "before");
                    set.accept("second");
                    Files.writeString(mounted.resolve("after"), "after");

                    set.accept("third");
                    assertThrows(IOException.class, () -> Files.writeString(mounted.resolve("denied"), "denied"));
                    store.accept("third");
                    Files.writeString(mounted.resolve("last"), "last");
                    for (String name : List.of("before", "after", "last")) {
                        assertEquals(name, Files.readString(mounted.resolve(name)));
                    }
                }
                // A change that opens a new pipeline is repeated too.
                unconnected.apply(Change.create(SecuredServer.MOUNT, EntryPath.of("/home/new"), NewInode.file(0644)),
                        null);
            }
        }
    }

    @Test
    void anUnlinkedTemporaryFileIsWrittenAndRead(@TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = scratch.resolve("mounted");
        try (SecuredServer server = new SecuredServer(scratch, MountStorage.NONE)) {
            server.createUser("ada", "/home", Privilege.WRITE);
            long home = server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/home"), 0).entry().inode();
            try (NamespaceClient client = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD));
                    TestMount _ = TestMount.on(mounted, client, home, scratch.resolve("blobs"),
                            Duration.ofMinutes(1))) {
                Path temporary = Files.createDirectory(mounted.resolve("tmp")).resolve("f");
                try (RandomAccessFile file = new RandomAccessFile(temporary.toFile(), "rw")) {
                    file.writeBytes("before, ");
                    Files.delete(temporary);
                    Files.delete(temporary.getParent());
                    file.writeBytes("after, cut");
                    file.getFD().sync();
                    file.setLength("before, after".length());
                    file.seek(0);
                    assertEquals("before, after", file.readLine());
                }
            }
        }
    }
}
