package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A listing of who may read, write and search each entry of a database, in the latest version and in each snapshot. The files {@code formats/*.rights}
 * are its output for a server of release 0.2.0, or of 0.3.0 for the fixtures in format 3.
 */
public final class StoredRights {
    /** The owner of the entries of {@link AclRecipe}, a user and a group that its ACLs name, a member of the owning group, and another user. */
    private static final List<Identity> IDENTITIES = List.of(identity(1000, 1000), identity(1001, 1001),
            identity(1002, 300), identity(1003, 100), identity(2000, 2000));
    private static final FileName PROBE = FileName.of("probe");
    /** Release 0.2.0 denied access with INVALID_ARGUMENT if the ACL was malformed. */
    private static final Set<Reason> DENIALS = Set.of(Reason.PERMISSION_DENIED, Reason.NOT_PERMITTED,
            Reason.INVALID_ARGUMENT, Reason.MOUNT_RETIRED, Reason.FENCED, Reason.MOUNT_NOT_FOUND, Reason.NOT_FOUND);

    private final Namespace admin;
    private final Map<String, Namespace> users;
    private final List<String> lines = new ArrayList<>();

    private StoredRights(Namespace admin, Map<String, Namespace> users) {
        this.admin = admin;
        this.users = new TreeMap<>(users);
    }

    /** Prints the rights on a server. The arguments are its gRPC port, and {@code NAME:PASSWORD} of a superuser and of other users, if it has any. */
    public static void main(String[] arguments) {
        NamespaceClientOptions server = NamespaceClientOptions.of("127.0.0.1", Integer.parseInt(arguments[0]));
        List<NamespaceClient> clients = new ArrayList<>();
        Map<String, Namespace> users = new TreeMap<>();
        for (int i = 1; i < arguments.length; i++) {
            String[] login = arguments[i].split(":", 2);
            clients.add(NamespaceClient.connect(server.withLogin(login[0], login[1])));
            if (i > 1) {
                users.put(login[0], clients.getLast());
            }
        }
        if (clients.isEmpty()) {
            clients.add(NamespaceClient.connect(server));
        }
        of(clients.getFirst(), users).forEach(System.out::println);
        clients.forEach(NamespaceClient::close);
    }

    private static Identity identity(int uid, int gid) {
        return new Identity(uid, gid, Set.of(), 0);
    }

    /** Returns the recorded rights of a fixture. */
    public static List<String> recorded(String fixture) throws IOException {
        try (InputStream in = StoredRights.class.getResourceAsStream("/formats/" + fixture + ".rights")) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }

    /** Returns a line for each entry, with the rights of each identity and then of each user. The probes for writes change only times. */
    public static List<String> of(Namespace admin, Map<String, Namespace> users) {
        StoredRights rights = new StoredRights(admin, users);
        for (Mount mount : admin.mounts()) {
            rights.directory(mount.name(), mount.name() + ":", Namespace.ROOT_INODE, 0);
            for (SnapshotInfo snapshot : admin.snapshots(mount.name())) {
                rights.directory(mount.name(), mount.name() + "@" + snapshot.label() + ":", snapshot.rootInode(),
                        snapshot.readVersion());
            }
        }
        return rights.lines;
    }

    private void directory(String mount, String path, long inode, long version) {
        add(path + "/", (namespace, hasIdentity) -> flag('r', () -> namespace.readDir(mount, inode, null, 1, version))
                + (version != 0 ? "" : flag('w', () -> {
                    namespace.apply(new Mutation.Create(mount, inode, PROBE, NewInode.file(0644)), null);
                    CallContext.PLAIN.call(() -> admin.apply(new Mutation.Unlink(mount, inode, PROBE), null));
                }))
                + (hasIdentity ? flag('x', () -> namespace.batchLookup(mount, inode, List.of(PROBE), version)) : ""));
        for (Entry entry : admin.readDirPlus(mount, inode, null, 1_000, version).entries()) {
            String below = path + "/" + entry.name();
            if (entry.attributes().isDirectory()) {
                directory(mount, below, entry.inode(), version);
            } else if (entry.attributes().type() == FileType.FILE) {
                Mutation write = new Mutation.SetAttr(mount, entry.inode(), null, null, null, entry.attributes().size(),
                        null, null, null);
                add(below, (namespace, _) -> flag('r',
                        () -> namespace.getXattr(mount, entry.inode(), XattrName.of("user.probe"), version))
                        + (version != 0 ? "" : flag('w', () -> namespace.apply(write, null))));
            }
        }
    }

    private interface Probe {
        String flags(Namespace namespace, boolean hasIdentity);
    }

    private void add(String path, Probe probe) {
        StringBuilder line = new StringBuilder(path);
        IDENTITIES.forEach(who -> line.append(' ').append(CallContext.of(who).call(() -> probe.flags(admin, true))));
        users.forEach((name, user) -> line.append(' ').append(name).append('=').append(probe.flags(user, false)));
        lines.add(line.toString());
    }

    private static String flag(char letter, Runnable call) {
        try {
            call.run();
        } catch (NamespaceException e) {
            if (DENIALS.contains(e.reason())) {
                return "-";
            }
            // These errors come after the permission check.
            if (e.reason() != Reason.XATTR_NOT_FOUND && e.reason() != Reason.QUOTA_EXCEEDED) {
                throw e;
            }
        }
        return String.valueOf(letter);
    }
}
