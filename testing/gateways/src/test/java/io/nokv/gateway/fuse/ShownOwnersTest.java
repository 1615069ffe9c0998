package io.nokv.gateway.fuse;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.SecuredServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mounts of two colleagues without root. The login daemon has the local account with the uid 1, and the login ben has no account of its name. */
@Tag(Tier.SYSTEM)
class ShownOwnersTest {
    private static final int DAEMON = 1;
    private static final int BEN = 4002;
    private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();

    @TempDir
    static Path scratch;
    private static SecuredServer server;

    @BeforeAll
    static void start() throws Exception {
        TestMount.assumeMountable();
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
        server = new SecuredServer(scratch, MountStorage.NONE.withInlineBytes(4_096)
                .withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()));
        OPENED.push(server);
        try (MountContents owner = MountContents.open(server.namespace(), MOUNT, ContentOptions.DEFAULT)) {
            owner.claimStore(false);
        }
        mount("daemon", DAEMON);
        mount("ben", BEN);
    }

    private static void mount(String login, int id) throws IOException {
        server.createUser(login, "/top", Privilege.WRITE);
        NamespaceClient client = NamespaceClient.connect(server.options(login, SecuredServer.PASSWORD));
        OPENED.push(client);
        long top = client.stat(MOUNT, EntryPath.of("/top"), 0).entry().inode();
        IdMapping ids = new IdMapping(id, IdMapping.ofUsers().ranges(), false);
        MountContents contents = MountContents.open(client, MOUNT,
                ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER));
        Path mounted = Files.createDirectory(scratch.resolve(Integer.toString(id)));
        OPENED.push(TestMount.of(contents, () -> FuseMount.mount(client, () -> {}, MOUNT, top, null, contents, mounted,
                new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE),
                new FuseMount.Environment(System::nanoTime, Protocol.ALL_FEATURES, Duration.ofHours(1),
                        (namespace, mount) -> ShownOwners.of(namespace, mount, ids, ids)))));
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPENED.isEmpty()) {
            OPENED.pop().close();
        }
    }

    /** Runs a script as a local user in that user's mount, and returns its lines. */
    private static List<String> run(int user, String script) throws IOException, InterruptedException {
        String id = Integer.toString(user);
        return ChildProcess.run(new ProcessBuilder("setpriv", "--reuid", id, "--regid", id, "--clear-groups", "bash",
                "-ec", "umask 022; cd " + id + "; show() { stat -c '%n %a %u %g' \"$@\"; }; " + script)
                .directory(scratch.toFile())).lines().toList();
    }

    @Test
    void findDeletesOnlyTheUsersOwnFiles() throws Exception {
        run(DAEMON, "mkdir -m 1777 sticky; cd sticky; echo a >notes; (umask 077; echo a >key)");
        assertEquals(List.of("key 600 1 1", "notes 664 1 4002", "kept"), run(BEN, """
                cd sticky; echo b >own
                find . -type f -uid 4002 -delete
                show *
                rm -f key notes 2>/dev/null || echo kept
                """));
    }

    @Test
    void colleaguesChangeEachOthersSharedFiles() throws Exception {
        run(BEN, "mkdir -p team/data; echo one >team/data/log; echo one >team/old");
        assertEquals(List.of("team 775 65534 1", "one", "two", "data", "new"), run(DAEMON, """
                show team; cd team
                echo two >>data/log; cat data/log
                echo three >new; rm old; mv data ../moved; mv ../moved data; ls
                """));
        assertEquals(List.of("team/data/log 644 4002 4002"), run(BEN, "show team/data/log"));
    }

    @Test
    void theShownModeNeverDeniesAReadThatSucceeds() throws Exception {
        assertEquals(List.of("group 640 1 100", "odd 644 1 100", "all 644 1 1", "own 600 1 1"), run(DAEMON, """
                mkdir modes; cd modes
                (umask 027; echo a >group); echo a >odd; chmod 604 odd; echo a >all; (umask 077; echo a >own)
                show group odd all own
                chown --reference=group group
                """));
        assertEquals(List.of("a", "denied"), run(BEN, "cat modes/group; cat modes/own 2>/dev/null || echo denied"));
        assertEquals(DAEMON,
                server.namespace().stat(MOUNT, EntryPath.of("/top/modes/group"), 0).entry().attributes().gid());
    }

    @Test
    void aSharedEntryWithAPrivateModeOrAnAclLooksShared() throws Exception {
        server.namespace().apply(Change.create(MOUNT, EntryPath.of("/top/imported"),
                NewInode.file(0600).withCreator(Creator.NONE)), null);
        assertEquals(List.of("imported 660 0 4002"), run(BEN, "show imported; cat imported"));

        run(DAEMON, "echo a >listed");
        // user::rw-, user:4002:---, group::---, mask::r--, other::---
        server.namespace().apply(Change.of(new Mutation.SetXattr(MOUNT, 0, PosixAcl.ACCESS, HexFormat.of().parseHex(
                "0200000001000600ffffffff02000000a20f000004000000ffffffff10000400ffffffff20000000ffffffff"),
                Mutation.XattrMode.ANY)).at(EntryPath.of("/top/listed")), null);
        assertEquals(List.of("a", "b"), run(BEN, "echo b >>listed; cat listed"));
    }
}
