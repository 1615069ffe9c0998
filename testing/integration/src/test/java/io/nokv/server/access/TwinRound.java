package io.nokv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.Mutation.XattrMode;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.server.database.HotDirectory;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One user and three mounts in both servers, which differ only in what the user may not see. The user may change all of {@link #own} and has no
 * grant on {@link #foreign}. {@link #mount} is:
 *
 * <pre>
 * /top/pub            granted, with shut (mode 0700 of root), shut/his (granted again) and box (mode 0711 of root)
 * /ro, /ro/rw         granted for reading, and for changes
 * /hid/in/...         hidden: mode 0700 of root, and not granted
 * </pre>
 */
final class TwinRound {
    static final String PASSWORD = "p";
    /** Part of every hidden value and label. */
    static final String SECRET = "secret";
    private static final ScramVerifier VERIFIER = ScramVerifier.of(PASSWORD, new byte[ScramVerifier.SALT_BYTES]);
    /** Matches no password, and takes one iteration to find that out. */
    private static final ScramVerifier OTHER_VERIFIER = ScramVerifier
            .parse(VERIFIER.encoded().replace("$" + ScramVerifier.ITERATIONS + ":", "$1:"));
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final int UID = 1000;

    /** The grants of the user on {@link #mount}. */
    enum Profile {
        WRITER, READER, WRITER_WITH_UID, MOUNT_WITH_UID, MOUNT_READER_AND_WRITER;

        boolean hasUid() {
            return this == WRITER_WITH_UID || this == MOUNT_WITH_UID;
        }

        boolean hasOnlyDirectories() {
            return this != MOUNT_WITH_UID && this != MOUNT_READER_AND_WRITER;
        }
    }

    final Profile profile;
    final String user;
    final String mount;
    final String own;
    final String foreign;
    /** Versions that both servers have had. */
    final List<Long> versions = new ArrayList<>();
    /** By server and mount. */
    final List<Map<String, MountContents>> contents = new ArrayList<>(List.of(Map.of(), Map.of()));

    /** A version between the creation of the files of the latest {@link Crossing} and its transaction. */
    long beforeCrossing;
    /** A version at which the user could read the tables {@code revoked} and {@code dropped}. */
    final long beforeRevoke;

    private final List<TwinServer> twins;
    private final Random random;
    private final Map<String, Long> at = new TreeMap<>();
    /** Hidden directories that are the same in both servers and have different histories. */
    private final Deque<Long> staged = new ArrayDeque<>();
    private Set<Long> granted = Set.of();
    private int serial;
    private boolean frozen;

    TwinRound(List<TwinServer> twins, Random random, int number, Profile profile) {
        this.twins = twins;
        this.random = random;
        this.profile = profile;
        user = "u" + number;
        mount = "m" + number;
        own = "o" + number;
        foreign = "x" + number;
        inBoth((side, admin) -> {
            admin.registerMount(mount);
            // The model hides entries by grants and modes. A private directory would also hide the grants below it.
            admin.contents().setOption(mount, MountOption.PRIVATE_FILES, false);
            admin.registerMount(own);
            List.of(mount, own).forEach(name -> admin.journals().set(name, 0, 0));
            twins.get(side).journaled = List.of(mount, own);
            buildTree(admin);
            grant(admin);
        });
        // In a step of its own, so that both snapshots have the same version whatever the journals have committed meanwhile.
        inBoth((_, admin) -> admin.snapshotSubtree(mount, at.get("pub"), "of root"));
        inBoth((side, admin) -> createConsumers(side, admin.journals(), number));
        inBoth((side, _) -> openAsUser(twins.get(side).access.as(user)));
        // The index is built in the background. A conflict with it would use up inode numbers.
        inBoth((_, admin) -> admin.createIndex(mount, "labels", XattrName.of("user.label")));
        inBoth((_, admin) -> admin.columnIndexes().create(mount, "sizes", "files",
                List.of(new ColumnIndex.Key(IndexedColumn.SIZE, false))));
        inBoth((side, admin) -> {
            if (side == 0 || number % 2 == 0) {
                admin.registerMount(foreign);
                create(admin, foreign, ROOT, SECRET + side, NewInode.directory(0777));
                admin.snapshotSubtree(foreign, ROOT, SECRET + side);
                admin.journals().set(foreign, 0, 0);
            }
            admin.users().create(SECRET + side + user, null, false);
            if (profile.hasUid()) {
                for (String name : List.of("user.label", "trusted.t")) {
                    admin.apply(new Mutation.SetXattr(mount, at.get("private"), XattrName.of(name),
                            NameEscapes.unescape(SECRET + side), XattrMode.ANY), null);
                }
            }
        });
        inBoth((side, _) -> createViews(side));
        inBoth((side, _) -> createTables(side));
        inBoth((side, admin) -> {
            admin.sources().change(mount, at.get("rw"), new SourceChange.Claim("s3://b/", "none", "f", 3_600_000));
            String hidden = SECRET + variant(side);
            admin.sources().change(mount, at.get("free"), new SourceChange.Claim(hidden, "none", hidden, 3_600_000));
        });
        read();
        beforeCrossing = versions.getLast();
        beforeRevoke = versions.getLast();
        inBoth((side, _) -> asRoot(side, "REVOKE SELECT ON revoked FROM " + user, "DROP TABLE dropped"));
        for (int i = 0; i < 6; i++) {
            changeBorder();
            changeHidden();
        }
    }

    private interface Change {
        void apply(int side, LocalNamespace admin);
    }

    private void inBoth(Change change) {
        for (int side = 0; side < 2; side++) {
            twins.get(side).tick();
            change.apply(side, settling(twins.get(side)));
        }
    }

    /** Returns a namespace that waits for the background work after each change. Otherwise a conflict with it could use up inode numbers in one server. */
    private static LocalNamespace settling(TwinServer twin) {
        return (LocalNamespace) Proxy.newProxyInstance(LocalNamespace.class.getClassLoader(),
                new Class<?>[]{LocalNamespace.class}, (_, method, arguments) -> {
                    try {
                        return method.invoke(twin.admin, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        twin.settle();
                    }
                });
    }

    private int variant(int side) {
        return profile == Profile.MOUNT_READER_AND_WRITER ? 0 : side;
    }

    static long create(Namespace admin, String mount, long parent, String name, NewInode inode) {
        return admin.apply(new Mutation.Create(mount, parent, FileName.of(name), inode), null).entry().inode();
    }

    private void make(Namespace admin, String parent, String name, FileType type, int mode, int uid) {
        long inode = create(admin, mount, at.getOrDefault(parent, ROOT), name,
                new NewInode(type, mode, uid, uid, type == FileType.FILE ? name.length() : 0, 0, null, null));
        at.put(name, inode);
        if (type == FileType.FILE) {
            admin.apply(new Mutation.SetXattr(mount, inode, XattrName.of("user.label"), NameEscapes.unescape(name),
                    XattrMode.ANY), null);
        }
    }

    private void buildTree(LocalNamespace admin) {
        // The names of a hard-linked file sort by directory: one hidden directory comes before the visible ones, the other after them.
        for (String row : List.of("/ hid 700 0", "hid in 777 0", "in out0 777 0", "in free 777 0", "/ top 755 0",
                "top pub 777 1000", "pub a 755 1000", "a b 777 1000", "pub shut 700 0", "shut his 777 1000",
                "pub box 711 0", "box c 777 0", "/ ro 755 0", "ro rw 777 1000", "in out1 777 0")) {
            List<String> parts = List.of(row.split(" "));
            make(admin, parts.get(0), parts.get(1), FileType.DIRECTORY, Integer.parseInt(parts.get(2), 8),
                    Integer.parseInt(parts.get(3)));
        }
        for (String parent : List.of("pub", "a", "b", "his", "box", "c", "ro", "rw", "free")) {
            make(admin, parent, "f", FileType.FILE, 0666, UID);
        }
        make(admin, "pub", "g", FileType.FILE, 0666, UID);
        make(admin, "ro", "private", FileType.FILE, 0600, 0);
        admin.setQuota(mount, at.get("pub"), 1_000, 40);
        for (String name : List.of("a", "b", "c")) {
            create(admin, own, create(admin, own, ROOT, name, NewInode.directory(0777)), "f", NewInode.file(0666));
        }
        long session = admin.createSession(mount, "root", Session.MAX_TTL_MILLIS).id();
        for (String file : List.of("f", "g")) {
            admin.apply(new Mutation.Open(mount, at.get(file), session), null);
            admin.setLock(mount, FileLock.posix(at.get(file), session, 0, FileLock.Type.WRITE, 0, 0), 0);
        }
    }

    private void grant(LocalNamespace admin) {
        Users users = admin.users();
        users.create(user, VERIFIER, false);
        users.grant(user, own, ROOT, Privilege.WRITE);
        for (String directory : List.of("pub", "his", "rw")) {
            users.grant(user, mount, at.get(directory), profile == Profile.READER ? Privilege.READ : Privilege.WRITE);
        }
        users.grant(user, mount, at.get("ro"), Privilege.READ);
        if (!profile.hasOnlyDirectories()) {
            users.grant(user, mount, ROOT, profile.hasUid() ? Privilege.WRITE : Privilege.READ);
        }
        if (profile.hasUid()) {
            users.setIdentity(user, new Identity(UID, UID, Set.of(), 0));
        }
    }

    /** The user may see the consumers of {@code /top/pub}. In every other round, {@code w} exists and is hidden. */
    private void createConsumers(int side, Journals journals, int number) {
        for (String name : List.of("labels", "crossings", "relayed")) {
            journals.createConsumer(mount, name, at.get("pub"), JournalConsumer.FROM_OLDEST, false);
        }
        journals.createConsumer(mount, SECRET + side, ROOT, JournalConsumer.FROM_OLDEST, true);
        if (number % 2 == 0) {
            journals.createConsumer(mount, "w", at.get("out" + variant(side)), JournalConsumer.FROM_OLDEST, false);
        }
    }

    /** Root shares one view of everything. Its other views differ between the servers, in their names and in their queries. */
    private void createViews(int side) {
        asRoot(side, "CREATE VIEW shared AS SELECT path, inode, size, xattrs FROM files",
                "GRANT SELECT ON shared TO PUBLIC", "CREATE VIEW " + SECRET + side + " AS SELECT path FROM files",
                "CREATE VIEW unshared AS SELECT '" + SECRET + side + "' AS " + SECRET + side);
    }

    /**
     * The user may read {@code notes}, change {@code results} and insert into {@code inbox}. The rows of {@code inbox} and all other tables differ
     * between the servers. The user could once read {@code revoked} and {@code dropped}. Both servers use up as many table IDs, which are observable.
     */
    private void createTables(int side) {
        String secret = SECRET + side;
        asRoot(side, "CREATE TABLE notes (inode bigint PRIMARY KEY, note text)",
                "INSERT INTO notes SELECT inode, 'note' FROM files WHERE path LIKE '/ro/%'",
                "CREATE TABLE results (id int PRIMARY KEY, path text UNIQUE)", "CREATE TABLE inbox (line text)",
                "INSERT INTO inbox VALUES ('" + secret + "')", "GRANT SELECT ON notes TO PUBLIC",
                "GRANT ALL ON results TO " + user, "GRANT INSERT ON inbox TO " + user,
                "CREATE TABLE " + secret + "_table (id serial PRIMARY KEY)",
                "CREATE TABLE hidden (id serial, " + secret + " text UNIQUE DEFAULT '" + secret + "')",
                "INSERT INTO hidden (" + secret + ") SELECT 'row' || n FROM generate_series(0, " + 9 * side + ") n",
                "CREATE VIEW of_hidden AS SELECT id FROM hidden", "GRANT SELECT ON of_hidden TO PUBLIC",
                "CREATE TABLE revoked AS SELECT '" + secret + "' AS line",
                "CREATE TABLE dropped AS SELECT '" + secret + "' AS line",
                "GRANT SELECT ON revoked, dropped TO " + user);
        if (profile != Profile.READER) {
            asRoot(side, "GRANT CREATE ON MOUNT " + mount + " TO " + user);
        }
    }

    /** Returns the versions, grants and sizes of the tables that the user may not change, by server. */
    List<String> fixedTables() {
        return IntStream.range(0, 2).mapToObj(side -> {
            try (NamespaceView view = twins.get(side).admin.view(0)) {
                TableReader tables = view.tables(mount);
                return Stream.of("notes", "hidden", "revoked", SECRET + side + "_table").map(tables::find)
                        .map(table -> table.version() + " " + table.owner() + table.grants() + tables.size(table))
                        .toList().toString();
            }
        }).toList();
    }

    private void asRoot(int side, String... statements) {
        try (SqlSession root = twins.get(side).sql
                .open(new SqlEngine.SessionOptions(mount, "root", "root", ZoneOffset.UTC))) {
            for (String statement : statements) {
                root.execute(root.prepare(statement), List.of(), 1, 0, 0).close();
            }
        }
    }

    private void openAsUser(Namespace namespace) {
        if (profile != Profile.READER) {
            long session = namespace.createSession(mount, "", Session.MAX_TTL_MILLIS).id();
            for (String directory : List.of("pub", "a", "b", "his", "rw")) {
                long file = namespace.lookup(mount, at.get(directory), FileName.of("f"), 0).inode();
                namespace.apply(new Mutation.Open(mount, file, session), null);
            }
        }
    }

    long userId() {
        return twins.getFirst().admin.users().find(user).id();
    }

    /** Reads both servers again. */
    void read() {
        for (int side = 0; side < 2; side++) {
            TwinServer twin = twins.get(side);
            twin.tick();
            Map<String, MountContents> now = new TreeMap<>();
            try (NamespaceView view = twin.database.namespace().view(0)) {
                List.of(mount, own, foreign).forEach(name -> now.put(name, new MountContents(view, name)));
            }
            contents.set(side, now);
            List<HotDirectory> hot = new ArrayList<>();
            now.forEach((name, of) -> of.inodes.values().stream().filter(Attributes::isDirectory)
                    .forEach(directory -> hot.add(new HotDirectory(name, directory.inode(), 1, 1))));
            twin.hot = hot;
        }
        versions.add(twins.getFirst().admin.readVersion());
        granted = contents.getFirst().get(mount).below(List.of(at.get("pub"), at.get("his"), at.get("ro")), true);
    }

    /** Returns the inodes of {@link #mount} below the granted directories. */
    Set<Long> granted() {
        return granted;
    }

    /** Returns the inodes of a mount that no call of the user may change. */
    Set<Long> fixed(int side, String name) {
        MountContents of = contents.get(side).get(name);
        Set<Long> fixed = new TreeSet<>(of.inodes.keySet());
        fixed.remove(Namespace.TRASH_INODE);
        if (name.equals(own)) {
            fixed.clear();
        } else if (name.equals(mount) && profile != Profile.READER) {
            fixed.removeAll(of.below(List.of(at.get("pub"), at.get("his"), at.get("rw")), !profile.hasUid()));
            if (profile == Profile.MOUNT_WITH_UID) {
                fixed.removeAll(of.below(List.of(at.get("ro")), false));
            }
        }
        return fixed;
    }

    /** Returns the fixed inodes whose ctime the user can move. As in Linux, a SetAttr that sets nothing needs no permission. */
    Set<Long> touchable() {
        return profile == Profile.MOUNT_WITH_UID ? Set.of(ROOT, at.get("top"), at.get("hid")) : Set.of();
    }

    /** Makes a change that crosses the border of the user's part. Its visible half is the same in both servers. */
    void changeBorder() {
        if (frozen) {
            return;
        }
        MountContents now = contents.getFirst().get(mount);
        Set<Long> visible = now.below(List.of(at.get("pub"), at.get("ro")), false);
        Set<Long> stay = new TreeSet<>(List.of(at.get("his"), at.get("shut"), at.get("rw"), at.get("private")));
        List<Entry> candidates = now.entries.stream().filter(entry -> visible.contains(entry.parent()))
                .filter(entry -> !stay.contains(entry.inode())).filter(entry -> !entry.attributes().isDirectory()
                        || Collections.disjoint(now.below(List.of(entry.inode()), false), stay))
                .toList();
        Entry entry = candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
        // Files that are open are the most interesting ones to move away.
        Entry victim = random.nextBoolean()
                ? candidates.stream()
                        .filter(one -> now.openFiles.stream().anyMatch(file -> file.inode() == one.inode()))
                        .reduce((a, b) -> random.nextBoolean() ? a : b).orElse(entry)
                : entry;
        int kind = victim == null ? 0 : random.nextInt(5);
        String name = "n" + serial++;
        Long arriving = kind == 1 ? staged.poll() : null;
        inBoth((side, admin) -> {
            long out = at.get("out" + variant(side));
            FileName hidden = FileName.of(SECRET + variant(side) + name);
            try {
                if (arriving != null) {
                    Entry from = admin.lookupInode(mount, arriving, 0);
                    admin.apply(new Mutation.Rename(mount, from.parent(), from.name(), mount, at.get("pub"),
                            FileName.of(name), RenameMode.NO_REPLACE), null);
                } else if (kind <= 1) {
                    long directory = create(admin, mount, at.get("in"), hidden.toString(), NewInode.directory(0777));
                    create(admin, mount, directory, hidden.toString(), NewInode.file(0666));
                    admin.apply(new Mutation.Unlink(mount, directory, hidden), null);
                    if (side == 0) {
                        staged.add(directory);
                    }
                } else if (kind == 2) {
                    admin.apply(new Mutation.Rename(mount, victim.parent(), victim.name(), mount, out, hidden,
                            RenameMode.NO_REPLACE), null);
                } else {
                    admin.apply(new Mutation.Link(mount, victim.inode(), out, hidden), null);
                }
            } catch (NamespaceException e) {
                HiddenChanges.requireExpected(e);
            }
        });
        read();
    }

    long pub() {
        return at.get("pub");
    }

    /** Changes a file and moves it across the border in one transaction. Returns false if a quota or an authority has prevented that. */
    boolean cross(Crossing.Plan plan) {
        if (frozen) {
            return false;
        }
        String name = "n" + serial++;
        List<Crossing> crossings = IntStream.range(0, 2)
                .mapToObj(side -> new Crossing(plan, mount, pub(), at.get("in"), name, SECRET + variant(side)))
                .toList();
        if (!succeedsInBoth((side, admin) -> crossings.get(side).prepare(admin))) {
            return false;
        }
        beforeCrossing = versions.getLast();
        return succeedsInBoth((side, admin) -> crossings.get(side).commit(admin));
    }

    private boolean succeedsInBoth(Change change) {
        boolean[] failed = new boolean[2];
        inBoth((side, admin) -> {
            try {
                change.apply(side, admin);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.QUOTA_EXCEEDED && e.reason() != Reason.FENCED) {
                    throw e;
                }
                failed[side] = true;
            }
        });
        read();
        assertEquals(failed[0], failed[1]);
        return !failed[0];
    }

    /** Makes different changes in the hidden parts of the two servers. */
    void changeHidden() {
        if (frozen) {
            return;
        }
        long seed = random.nextLong();
        inBoth((side, admin) -> {
            List<Long> roots = List.of(at.get("free"), at.get("out0"), at.get("out1"));
            new HiddenChanges(admin, mount, new Random(seed + 7919L * variant(side)), contents.get(side).get(mount),
                    roots, profile.hasOnlyDirectories() ? List.of(ROOT, at.get("top")) : List.of())
                    .apply(6, twins.get(side)::settle);
        });
        // Directories are numbered by one counter for the whole mount, which is documented as observable.
        long[] next = new long[2];
        inBoth((side, admin) -> next[side] = useDirectoryNumber(admin));
        long highest = Math.max(next[0], next[1]);
        inBoth((side, admin) -> {
            while (next[side] < highest) {
                next[side] = useDirectoryNumber(admin);
            }
        });
        assertEquals(next[0], next[1]);
        read();
    }

    private long useDirectoryNumber(Namespace admin) {
        long number = create(admin, mount, at.get("in"), "padding", NewInode.directory(0700));
        admin.apply(new Mutation.RemoveDir(mount, at.get("in"), FileName.of("padding")), null);
        return number;
    }

    /** Blocks the user's changes by a quota or an authority of a hidden ancestor, which differs between the servers. */
    void freeze() {
        if (frozen || !profile.hasOnlyDirectories()) {
            return;
        }
        frozen = true;
        boolean byQuota = random.nextBoolean();
        inBoth((side, admin) -> {
            if (byQuota) {
                admin.setQuota(mount, at.get("top"), 0, 1 + side);
            } else {
                admin.changeAuthority(mount, at.get("top"), SubtreeAuthority.Action.SEIZE, SECRET + side, 0);
            }
        });
        read();
    }

    /** Drops the user and creates a superuser of the same name, while the connections of the first one stay open. */
    void replaceUser() {
        inBoth((_, admin) -> {
            admin.users().drop(user);
            admin.users().create(user, OTHER_VERIFIER, true);
        });
        read();
    }
}
