package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Random changes of grants, permissions and the tree, and a model of the entries that a user sees. The model reads single rows without any cache, and
 * has its own rules for modes and ACLs. Not thread-safe.
 */
public final class RandomRights {
    public static final String ADMINISTRATOR = "root";
    public static final List<String> USERS = List.of("ann", "bob", "cy");
    private static final Identity WHO = new Identity(1, 1, Set.of(), 0);
    private static final List<Integer> MODES = List.of(0755, 0755, 0755, 0775, 0750, 0711, 0744, 0700, 0055);
    /** The offset of the id in the second entry of an ACL, which is its only named user here. */
    private static final int ACL_UID_OFFSET = 16;

    /**
     * The rights of a user.
     *
     * @param roots the granted directories, or the root
     */
    public record Rights(Set<Long> roots, boolean hasUid) {
        /** Returns the rights with which a user's view reads now. */
        public static Rights of(NamespaceView view) {
            Set<Long> granted = view.grantedDirectories(MOUNT);
            return new Rights(granted == null ? Set.of(ROOT) : granted, view.checksModes(MOUNT));
        }
    }

    private final Random random;
    private final RandomTreeChanges tree;

    public RandomRights(Random random) {
        this.random = random;
        this.tree = new RandomTreeChanges(random);
    }

    public RandomTreeChanges tree() {
        return tree;
    }

    public String user() {
        return USERS.get(random.nextInt(USERS.size()));
    }

    /** Creates the users that are missing. The first one gets the whole mount and a uid, and the others a few directories. */
    public void createUsers(LocalNamespace namespace) {
        Users users = namespace.users();
        for (String name : List.of(ADMINISTRATOR, "ann", "bob", "cy")) {
            if (users.find(name) == null) {
                users.create(name, null, name.equals(ADMINISTRATOR));
            }
        }
        users.grant("ann", MOUNT, ROOT, Privilege.WRITE);
        users.setIdentity("ann", WHO);
        users.setIdentity("bob", WHO);
        for (int i = 0; i < 8; i++) {
            String user = USERS.get(i % USERS.size());
            unlessRejected(() -> users.grant(user, MOUNT, subdirectory(), Privilege.WRITE));
        }
    }

    private long subdirectory() {
        long directory = tree.directory();
        return directory == ROOT ? tree.directory() : directory;
    }

    /** Makes one change of the tree, of the permissions of a directory, of a user, or of an index. */
    public void change(LocalNamespace namespace) {
        int dice = random.nextInt(100);
        if (dice < 40) {
            tree.apply(1, mutation -> namespace.apply(mutation, null));
        } else if (dice < 78) {
            unlessRejected(() -> namespace.apply(dice < 52 ? move(namespace) : permissionChange(), null));
        } else if (dice < 80) {
            tree.restore(namespace);
        } else if (dice < 96) {
            changeUser(namespace.users(), user());
        } else {
            unlessRejected(() -> {
                if (dice < 98) {
                    return namespace.createIndex(MOUNT, "by_tag", XattrName.of("user.tag"));
                }
                namespace.dropIndex(MOUNT, "by_tag");
                return namespace;
            });
        }
    }

    /** Grants or revokes a directory, or turns the checks of modes on or off. */
    public void changeUser(Users users, String user) {
        List<Long> held = List.copyOf(new TreeSet<>(users.find(user).directories(MOUNT, Privilege.READ)));
        unlessRejected(() -> {
            if (random.nextInt(5) == 0) {
                return users.setIdentity(user, random.nextInt(3) == 0 ? null : WHO);
            }
            if (random.nextInt(12) == 0) {
                return users.grant(user, MOUNT, ROOT, random.nextBoolean() ? null : Privilege.WRITE);
            }
            return held.size() > random.nextInt(1, 8)
                    ? users.grant(user, MOUNT, held.get(random.nextInt(held.size())), null)
                    : users.grant(user, MOUNT, subdirectory(), Privilege.WRITE);
        });
    }

    /** Returns a change of a directory's mode, owner or ACL. */
    public Mutation permissionChange() {
        long directory = subdirectory();
        int mode = directory == ROOT && random.nextInt(4) > 0 ? 0755 : MODES.get(random.nextInt(MODES.size()));
        return switch (random.nextInt(6)) {
            case 0 -> new Mutation.SetXattr(MOUNT, directory, PosixAcl.ACCESS,
                    ModelAcls.granting(random.nextInt(1, 3), mode), Mutation.XattrMode.ANY);
            case 1 -> new Mutation.RemoveXattr(MOUNT, directory, PosixAcl.ACCESS);
            case 2 -> new Mutation.SetAttr(MOUNT, directory, null, random.nextInt(3), random.nextInt(3), null, null,
                    null, null);
            default -> new Mutation.SetAttr(MOUNT, directory, mode, null, null, null, null, null, null);
        };
    }

    /** Returns a move of a directory to another one or to the trash. */
    private Mutation move(LocalNamespace namespace) {
        try (NamespaceView view = namespace.view(0)) {
            List<Entry> names = view.namesOf(MOUNT, List.of(subdirectory()));
            if (names.isEmpty()) {
                return permissionChange();
            }
            Entry from = names.getFirst();
            return random.nextInt(12) == 0
                    ? new Mutation.RemoveSubtree(MOUNT, from.parent(), from.name())
                    : new Mutation.Rename(MOUNT, from.parent(), from.name(), MOUNT, tree.directory(), tree.name(),
                            Mutation.RenameMode.NO_REPLACE);
        }
    }

    private static void unlessRejected(Supplier<Object> change) {
        try {
            var _ = change.get();
        } catch (NamespaceException _) {
            // A random change may name a directory that is gone. The model reads the outcome of every change.
        }
    }

    /** Returns the entries outside the trash that some rights show, by path. {@code all} is a view without checks. */
    public static Map<String, Entry> visible(NamespaceView all, Rights rights) {
        Map<Long, List<Entry>> children = new HashMap<>();
        ColumnReads.entries(all, EntryRange.ALL)
                .forEach(entry -> children.computeIfAbsent(entry.parent(), _ -> new ArrayList<>()).add(entry));
        Map<String, Entry> found = new TreeMap<>();
        new Walk(all, rights, children, found).visit(all.getAttr(MOUNT, ROOT), "", false);
        return found;
    }

    private record Walk(NamespaceView all, Rights rights, Map<Long, List<Entry>> children, Map<String, Entry> found) {
        void visit(Attributes directory, String path, boolean isListed) {
            boolean lists = (isListed || rights.roots.contains(directory.inode()))
                    && (!rights.hasUid || (permissions(directory) & 5) == 5);
            for (Entry entry : children.getOrDefault(directory.inode(), List.of())) {
                String below = path + "/" + entry.name().escaped();
                if (lists) {
                    found.put(below, entry);
                }
                if (entry.attributes().isDirectory()) {
                    visit(entry.attributes(), below, lists);
                }
            }
        }

        /** Follows Linux for the ACLs of {@link ModelAcls#granting}, which give one user all rights and the group none. */
        private int permissions(Attributes directory) {
            int mask = (directory.mode() >> 3) & 7;
            if (directory.uid() == WHO.uid()) {
                return directory.mode() >> 6;
            }
            byte[] acl = mask == 0 ? null : acl(directory.inode());
            if (acl != null && acl[ACL_UID_OFFSET] == WHO.uid()) {
                return mask;
            }
            return directory.gid() != WHO.gid() ? directory.mode() : acl == null ? mask : 0;
        }

        private byte[] acl(long inode) {
            try (Rows<NamespaceView.InodeXattr> xattrs = all.scanXattrs(MOUNT, inode, inode + 1)) {
                for (NamespaceView.InodeXattr next = xattrs.next(); next != null; next = xattrs.next()) {
                    if (next.xattr().name().equals(PosixAcl.ACCESS)) {
                        return next.xattr().value();
                    }
                }
            }
            return null;
        }
    }

    /**
     * Compares a user's scans with the model, and returns the number of visible entries. The user's rights may change meanwhile. A loss must then fail
     * the scan with NOT_PERMITTED, and a gain may add entries.
     *
     * @param all a view without checks at the same version
     */
    public int compare(NamespaceView all, NamespaceView ofUser) {
        NamespaceView view = ofUser.withoutTrash();
        Set<Field> fields = ColumnReads.fields(random);
        Set<Long> some = new TreeSet<>();
        random.ints(random.nextInt(1, 30)).forEach(_ -> some.add(tree.directory()));
        // The caller of this scan leaves out the trash.
        some.retainAll(all.withoutTrash().pathsOf(MOUNT, some).keySet());
        long one = tree.directory();
        Rights before = Rights.of(view);
        List<String> below = ColumnReads.shown(
                view.scanBelow(MOUNT, view.pathsOf(MOUNT, before.roots).keySet(), fields),
                fields);
        List<String> scanned = ColumnReads.scan(view, EntryRange.ALL, fields);
        List<String> listed = ColumnReads.scan(view, EntryRange.of(one), fields);
        List<String> chosen = ColumnReads
                .shown(view.scanDirectories(MOUNT, some.stream().mapToLong(Long::longValue).toArray(), fields), fields);
        Rights after = Rights.of(view);
        List<Entry> least = List.copyOf(visible(all, before).values());
        List<Entry> most = before.equals(after) ? least : List.copyOf(visible(all, after).values());
        requireBetween("below the grants", least, below, most, fields);
        requireBetween("all entries", least, scanned, most, fields);
        requireBetween("one directory", in(least, Set.of(one)), listed, in(most, Set.of(one)), fields);
        requireBetween("some directories", in(least, some), chosen, in(most, some), fields);
        return least.size();
    }

    private static List<Entry> in(List<Entry> entries, Set<Long> directories) {
        return entries.stream().filter(entry -> directories.contains(entry.parent())).toList();
    }

    private static void requireBetween(String scan, List<Entry> least, List<String> found, List<Entry> most,
            Set<Field> fields) {
        Set<String> missing = new TreeSet<>(ColumnReads.shown(least, fields));
        found.forEach(missing::remove);
        assertTrue(missing.isEmpty(), () -> scan + " " + fields + " omits " + missing);
        Set<String> hidden = new TreeSet<>(found);
        ColumnReads.shown(most, fields).forEach(hidden::remove);
        assertTrue(hidden.isEmpty(), () -> scan + " " + fields + " shows " + hidden);
        assertEquals(new HashSet<>(found).size(), found.size(), () -> scan + " repeats an entry");
    }
}
