package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.testing.Tier;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Random histories, after which a user's journal must have exactly the creations that the model expects. A missing one fails as an exposed one does. */
class JournalRightsModelTest {
    private static final int STEPS = Tier.size(48, 600);

    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private final Users users = fs.namespace().users();
    private final AccessControl access = new AccessControl(fs.namespace(), false);
    private final long top = fs.mkdir(ROOT, "top");

    JournalRightsModelTest() {
        fs.namespace().journals().set(MOUNT, 0, 0);
        users.create("root", null, true);
        users.create("ann", null, false);
    }

    @AfterEach
    void close() {
        fs.close();
    }

    /** Returns the files whose creation the user reads with its path. */
    private Set<Long> created() {
        return JournalReplay.read(access.as("ann"), JournalQuery.ALL).stream()
                .filter(e -> e.kind() == JournalEntry.Kind.CREATE && e.path() != null
                        && !Inodes.mayBeDirectory(e.inode()))
                .map(JournalEntry::inode).collect(Collectors.toCollection(TreeSet::new));
    }

    private void move(long from, String name, long to, String toName) {
        fs.apply(new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(toName),
                Mutation.RenameMode.NO_REPLACE));
    }

    private void chmod(long inode, int mode) {
        fs.apply(new Mutation.SetAttr(MOUNT, inode, mode, null, null, null, null, null, null));
    }

    @Test
    void aFormerPathIsShownIfTheUserCouldReadItThen() throws Exception {
        Replay.run(JournalRightsModelTest.class, "aFormerPathIsShownIfTheUserCouldReadItThen", entropy -> {
            Random random = new Random(entropy.nextLong());
            List<String> names = List.of("ann", "team", "staff", "other");
            names.subList(1, 4).forEach(name -> users.create(name, null, false));
            Set<Long> expected = new TreeSet<>();
            for (int step = 0; step < STEPS; step++) {
                int member = random.nextInt(3);
                String name = names.get(member);
                switch (random.nextInt(5)) {
                    case 0 -> users.grant(name, MOUNT, top, random.nextBoolean() ? Privilege.READ : Privilege.WRITE);
                    case 1, 2 -> users.grant(name, MOUNT, top, null);
                    default -> users.setMember(name, names.get(random.nextInt(member + 1, 4)), random.nextBoolean());
                }
                if (step == STEPS / 3) {
                    users.drop("ann");
                    users.create("ann", null, false);
                    expected.clear();
                }
                long file = fs.file(top, "f" + step);
                if (users.find("ann").sees(MOUNT)) {
                    expected.add(file);
                    move(ROOT, "top", ROOT, "moved");
                    assertEquals(expected, created());
                    move(ROOT, "moved", ROOT, "top");
                }
            }
        });
    }

    @Test
    void aRemovedDirectoryKeepsTheChangesSinceItBecameListable() throws Exception {
        Replay.run(JournalRightsModelTest.class, "aRemovedDirectoryKeepsTheChangesSinceItBecameListable", entropy -> {
            Random random = new Random(entropy.nextLong());
            users.grant("ann", MOUNT, top, Privilege.READ);
            users.setIdentity("ann", new Identity(4711, 4711, Set.of(), 0));
            Set<Long> expected = new TreeSet<>();
            for (int tree = 0; tree < STEPS / 2; tree++) {
                expected.addAll(fillAndRemove(random, "t" + tree));
                assertEquals(expected, created());
            }
        });
    }

    /** Creates two nested directories, changes their modes between creations of files, and takes them away. Returns the files that stay visible. */
    private Set<Long> fillAndRemove(Random random, String name) {
        long outer = fs.mkdir(top, name);
        long inner = fs.mkdir(outer, "inner");
        Set<Long> closed = new HashSet<>();
        Set<Long> visible = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            long directory = random.nextBoolean() ? outer : inner;
            if (random.nextInt(4) == 0) {
                chmod(directory, random.nextBoolean() ? 0711 : 0744);
                closed.add(directory);
                visible.clear();
            } else {
                chmod(directory, 0755);
                closed.remove(directory);
            }
            long file = fs.file(inner, "f" + i);
            fs.apply(new Mutation.Unlink(MOUNT, inner, FileName.of("f" + i)));
            if (closed.isEmpty()) {
                visible.add(file);
            }
        }
        switch (random.nextInt(4)) {
            case 0 -> fs.apply(new Mutation.RemoveSubtree(MOUNT, top, FileName.of(name)));
            case 1 -> {
                fs.apply(new Mutation.RemoveDir(MOUNT, outer, FileName.of("inner")));
                fs.apply(new Mutation.RemoveDir(MOUNT, top, FileName.of(name)));
            }
            default -> {
                long place = random.nextBoolean() ? top : ROOT;
                move(top, name, fs.mkdir(place, "old" + name), name);
                fs.apply(new Mutation.RemoveSubtree(MOUNT, place, FileName.of("old" + name)));
                if (place == ROOT) {
                    visible.clear();
                }
            }
        }
        return visible;
    }
}
