package io.nokv.hadoop.shaded;

import static io.nokv.hadoop.shaded.EmptiedDirectoryModel.DEFAULT_PROTECTION;
import static io.nokv.hadoop.shaded.EmptiedDirectoryModel.DIRECTORY;
import static io.nokv.hadoop.shaded.EmptiedDirectoryModel.FILE;
import static io.nokv.hadoop.shaded.EmptiedDirectoryModel.QUOTA_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.hadoop.NokvFileSystem;
import io.nokv.hadoop.shaded.NameCall.Action;
import io.nokv.hadoop.shaded.NameCall.Client;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * FUSE, Python, S3 and Hadoop take turns on four names, without pauses. Each result must be that of a {@link NameModel}, so a call acts on what its name
 * means now, and reads what the previous writer has closed. The model also has owners, modes and S3 headers. In between, a file grows under
 * {@link ConcurrentReaders}, and a directory with a quota is {@linkplain EmptiedDirectoryModel emptied}.
 *
 * <p>{@code -Dnokv.seconds=N} continues for N seconds, on three nodes instead of one.
 */
@Tag(Tier.CLUSTER)
class SharedNamesTest {
    private static final long SECONDS = Long.getLong("nokv.seconds", 0);
    private static final int MIN_ROUNDS = SECONDS > 0 ? 0 : Tier.size(300, 2_000);
    private static final int ROUNDS_BETWEEN_FULL_READS = 20;
    private static final int ROUNDS_BETWEEN_EMPTYING = 10;
    private static final int APPENDS = 5;
    private static final int SHOWN_CALLS = 40;
    private static final String USER = "ada";
    private static final String GATEWAY_USER = "gateway";
    /** user::rwx, user:7:r-x, group::---, mask::r-x, other::--- */
    private static final byte[] ACL = HexFormat.of().parseHex("02000000" + "01000700ffffffff" + "0200050007000000"
            + "04000000ffffffff" + "10000500ffffffff" + "20000000ffffffff");

    @TempDir
    private Path directory;
    private final Deque<String> history = new ArrayDeque<>();
    private final EmptiedDirectoryModel emptied = new EmptiedDirectoryModel();

    private record Clients(Client python, Client s3, Client hadoop, Client fuse, Namespace admin) {
        /** Returns the clients to pick from. FUSE has the most caches, so it gets two of five turns. */
        List<Client> weighted() {
            return List.of(python, s3, hadoop, fuse, fuse);
        }
    }

    @Test
    void everyCallActsOnWhatItsNameMeansNow() throws Exception {
        FuseClient.assumeMountable();
        try (SecureCluster cluster = new SecureCluster(directory, SECONDS > 0 ? 3 : 1)) {
            cluster.start();
            cluster.run("mount", "set-storage", "default", "--blob-store",
                    Files.createDirectory(directory.resolve("blobs")).toString());
            cluster.createUsers(USER, GATEWAY_USER);
            try (PythonSession python = PythonSession.withClient(directory, Map.of());
                    FuseClient fuse = new FuseClient(cluster, USER, Map.of());
                    GatewayClient s3 = new GatewayClient(cluster, GATEWAY_USER, USER, Map.of());
                    NokvFileSystem hadoop = connectHadoop(cluster);
                    NamespaceClient admin = cluster.connectAdmin();
                    NameClients names = new NameClients()) {
                ScriptedClient.connectFsspec(python, cluster, USER);
                s3.connect();
                fuse.awaitMount();
                Client mounted = names.fuse(Files.createDirectory(cluster.file("mounted/shared")));
                int fuseMode = (int) Files.getAttribute(Files.createFile(cluster.file("mounted/new")), "unix:mode")
                        & 0777;
                Clients clients = new Clients(NameClients.python(python), NameClients.s3(s3.client()),
                        NameClients.hadoop(hadoop), mounted, admin);
                TestSeed.check(SharedNamesTest.class, random -> run(new NameModel(random, fuseMode), clients));
            }
            assertTrue(cluster.run("fsck").strip().endsWith("clean"));
        }
    }

    private static NokvFileSystem connectHadoop(SecureCluster cluster) throws IOException {
        Configuration configuration = new Configuration(false);
        configuration.set("fs.nokv.host.cluster.servers", cluster.addresses("grpc"));
        configuration.set("fs.nokv.user", USER);
        configuration.set("fs.nokv.password", SecureCluster.PASSWORD);
        configuration.set("fs.nokv.ca.file", cluster.file("ca.crt").toString());
        NokvFileSystem files = new NokvFileSystem();
        files.initialize(URI.create("nokv://cluster"), configuration);
        return files;
    }

    private void run(NameModel model, Clients all) {
        List<Client> clients = all.weighted();
        model.setUp().forEach(call -> check(model, clients.getFirst(), call));
        long endNanos = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        int rounds = 0;
        while (rounds < MIN_ROUNDS || System.nanoTime() - endNanos < 0) {
            Client client = model.pick(clients);
            String path = model.anyPath();
            round(model, path, client, model.pick(clients));
            if (model.pick(List.of(true, false))) {
                check(model, all.fuse, model.next(Action.STAT, path));
                check(model, all.s3, model.next(Action.HEAD, path));
            }
            if (rounds % ROUNDS_BETWEEN_EMPTYING == 0) {
                fillAndEmpty(model, all);
            }
            if (++rounds % ROUNDS_BETWEEN_FULL_READS == 0) {
                grow(model, all);
                inherit(model, all, "inheriting" + rounds);
                renameOverLink(model, all);
                model.readAll().forEach(call -> check(model, client, call));
            }
        }
        clients.forEach(client -> model.readAll().forEach(call -> check(model, client, call)));
        System.out.println(rounds + " rounds agreed with the model");
    }

    /** A cache can be outdated only for a moment, so a client uses a path just before and just after another client, which often renames it. */
    private void round(NameModel model, String path, Client client, Client other) {
        check(model, client, model.next(model.pick(List.of(Action.READ, Action.WRITE)), path));
        Action between = other.actions().contains(Action.RENAME)
                ? model.pick(List.of(Action.RENAME, anyAction(model, other)))
                : anyAction(model, other);
        check(model, other, model.next(between, path));
        check(model, client, model.next(anyAction(model, client), path));
    }

    private void grow(NameModel model, Clients all) {
        NameCall first = model.next(Action.WRITE, model.anyPath());
        check(model, model.pick(all.weighted()), first);
        List<String> pieces = Stream.generate(model::newBytes).limit(APPENDS).toList();
        Client appender = model.pick(List.of(all.hadoop, all.hadoop, all.fuse));
        try (ConcurrentReaders readers = new ConcurrentReaders(
                List.of(all.fuse, all.fuse, all.fuse, model.pick(all.weighted())), first.name(),
                first.argument().length(), first.argument() + String.join("", pieces))) {
            for (String piece : pieces) {
                check(model, appender, new NameCall(Action.APPEND, first.name(), piece));
                readers.appended(piece.length());
            }
        }
    }

    private void fillAndEmpty(NameModel model, Clients all) {
        BiConsumer<Client, NameCall> step = (client, call) -> check(emptied.apply(call, client), client, call);
        step.accept(model.pick(List.of(all.s3, all.python)), new NameCall(Action.CREATE, FILE, model.newBytes()));
        if (model.pick(List.of(true, false))) {
            step.accept(model.pick(List.of(all.fuse, all.hadoop)), new NameCall(Action.PROTECT, DIRECTORY,
                    model.pick(List.of("700 0", "755 54321", DEFAULT_PROTECTION, DEFAULT_PROTECTION))));
        } else {
            long inode = all.admin.stat("default", EntryPath.of("/shared/" + DIRECTORY), 0).entry().inode();
            emptied.setQuota();
            history.add("admin: set a quota on " + DIRECTORY);
            all.admin.setQuota("default", inode, QUOTA_BYTES, 0);
        }
        step.accept(model.pick(List.of(all.s3, model.pick(all.weighted()))), new NameCall(Action.UNLINK, FILE, ""));
        step.accept(all.fuse, new NameCall(Action.STAT, DIRECTORY, ""));
        if (model.pick(List.of(true, false))) {
            step.accept(model.pick(List.of(all.fuse, all.hadoop)), new NameCall(Action.UNLINK, DIRECTORY, ""));
        }
    }

    private void renameOverLink(NameModel model, Clients all) {
        NameCall link = model.next(Action.LINK, model.anyPath());
        if (!link.name().equals(link.argument())) {
            check(model, all.fuse, model.next(Action.WRITE, link.name()));
            check(model, all.fuse, model.next(Action.UNLINK, link.argument()));
            check(model, all.fuse, link);
            check(model, model.pick(List.of(all.fuse, all.hadoop, all.python)),
                    new NameCall(Action.RENAME, link.name(), link.argument()));
        }
    }

    /** Checks that any client's new file gets the group and the default ACL of its directory, and keeps them when it is overwritten. */
    private void inherit(NameModel model, Clients all, String name) {
        boolean isSetgid = model.pick(List.of(true, false));
        boolean hasAcl = model.pick(List.of(true, false));
        long inode = all.admin.apply(
                Change.create("default", EntryPath.of("/shared/" + name), NewInode.directory(isSetgid ? 02755 : 0755)),
                null).entry().inode();
        if (hasAcl) {
            all.admin.apply(new Mutation.SetXattr("default", inode, PosixAcl.DEFAULT, ACL, Mutation.XattrMode.ANY),
                    null);
        }
        check(NameCall.DONE, all.hadoop, new NameCall(Action.PROTECT, name, "775 54321"));
        int gid = 0;
        for (Action action : List.of(Action.CREATE, Action.WRITE)) {
            Client client = model.pick(all.weighted());
            check(NameCall.DONE, client, new NameCall(action, name + "/new", model.newBytes()));
            // Only FUSE names a group for this user. The other clients get that of the directory.
            if (action == Action.CREATE && (isSetgid || !client.equals(all.fuse))) {
                gid = 54321;
            }
            Stat file = all.admin.stat("default", EntryPath.of("/shared/" + name + "/new"), Set.of(Stat.Part.XATTRS),
                    0);
            assertEquals(gid, file.entry().attributes().gid(), history.getLast());
            assertEquals(hasAcl, file.xattrs().stream().anyMatch(xattr -> xattr.name().equals(PosixAcl.ACCESS)),
                    history.getLast());
        }
    }

    private static Action anyAction(NameModel model, Client client) {
        return model.pick(List.copyOf(client.actions()));
    }

    private void check(NameModel model, Client client, NameCall call) {
        check(model.apply(call, client), client, call);
    }

    private void check(String expected, Client client, NameCall call) {
        history.add(client.name() + ": " + call + " -> " + NameModel.abbreviated(expected));
        while (history.size() > SHOWN_CALLS) {
            history.remove();
        }
        try {
            String actual = client.caller().call(call);
            if (!actual.equals(expected)) {
                fail("the last of these calls returned " + NameModel.abbreviated(actual) + ":\n"
                        + String.join("\n", history));
            }
        } catch (IOException | RuntimeException e) {
            fail("the last of these calls failed:\n" + String.join("\n", history), e);
        }
    }
}
