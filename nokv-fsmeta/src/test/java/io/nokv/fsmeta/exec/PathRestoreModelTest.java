package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Restores random paths after random changes, as an administrator and as a colleague with a grant, and compares the whole mount.
 * {@code -Dnokv.seconds=N} continues with further seeds.
 */
class PathRestoreModelTest {
    private static final int ROUNDS = 25;
    private static final String TEAM = "/team";
    private static final List<String> NAMES = List.of("a", "b", "c");

    private enum Way {
        ATOMIC, AT_ONCE, BATCHES, CRASH
    }

    /** The end of the process, which the restore does not catch. */
    private static final class Crash extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** @param state everything that a restore brings back */
    private record Node(long inode, long parent, FileName name, FileType type, String state) {}

    @Test
    void aPathGetsItsEarlierStateAndNothingElseChanges() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        long first = RunSeed.get();
        long seed = first;
        for (; seed - first < Tier.size(4, 40) || System.nanoTime() - end < 0; seed++) {
            try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
                new Run(fs, new SeededEntropy(seed)).run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("replay: ./nokv test PathRestoreModelTest --seed " + seed, e);
            }
        }
        System.out.println((seed - first) * ROUNDS + " restores with the seeds from " + first);
    }

    private static final class Run {
        private final NamespaceUnderTest fs;
        private final SeededEntropy random;
        private final List<Long> versions = new ArrayList<>();
        private final long team;
        private int writes;

        Run(NamespaceUnderTest fs, SeededEntropy random) {
            this.fs = fs;
            this.random = random;
            this.team = fs.mkdir(ROOT, "team");
            fs.namespace().users().create("root", null, true);
            fs.namespace().users().create("ben", null, false);
            fs.namespace().users().grant("ben", MOUNT, team, Privilege.WRITE);
        }

        void run() {
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = round == 0 ? 60 : 1 + random.nextInt(20); i > 0; i--) {
                    change(round == 0 ? 8 : 17);
                }
                versions.add(fs.namespace().snapshotSubtree(MOUNT, ROOT, "").readVersion());
                restore(versions.get(Math.max(0, versions.size() - 2 - random.nextInt(4))));
            }
            assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        /** @param kinds the number of kinds of changes. The first ones only add entries */
        private void change(int kinds) {
            List<Node> all = List.copyOf(read(0).values());
            long directory = any(all.stream().filter(node -> node.type == FileType.DIRECTORY).toList()).inode;
            long parent = directory == ROOT && random.nextInt(2) == 0 ? team : directory;
            String name = any(NAMES);
            Node node = any(all);
            Node other = any(all);
            int kind = random.nextInt(kinds);
            if (kind > 6 && (node.inode == ROOT || node.inode == team || other.inode == team)) {
                return;
            }
            String own = node.inode == ROOT ? "" : node.name.escaped();
            Reason rejected = refusal(() -> {
                switch (kind) {
                    case 0, 1, 2 -> fs.mkdir(parent, name);
                    case 3, 4, 5 -> write(fs.file(parent, name));
                    case 6 -> fs.symlink(parent, name, "/missing-" + random.nextInt(2));
                    case 7 -> fs.link(node.inode, parent, name);
                    case 8 -> write(node.inode);
                    case 9 -> fs.apply(random.nextInt(2) == 0
                            ? new Mutation.SetAttr(MOUNT, node.inode, any(List.of(0755, 0775)), null, null, null, null,
                                    null, null)
                            : new Mutation.SetXattr(MOUNT, node.inode, XattrName.of("user.x"), name.getBytes(UTF_8),
                                    Mutation.XattrMode.ANY));
                    case 10, 11 -> fs.rename(node.parent, own, parent, name);
                    case 12 -> {
                        if (other.inode != ROOT) {
                            fs.rename(node.parent, own, other.parent, other.name.escaped(),
                                    Mutation.RenameMode.EXCHANGE);
                        }
                    }
                    case 13 -> {
                        fs.rename(node.parent, own, node.parent, "old-" + name);
                        long successor = fs.mkdir(node.parent, own);
                        if (random.nextInt(3) == 0) {
                            fs.rename(node.parent, "old-" + name, successor, name);
                        }
                    }
                    case 14 -> fs.apply(new Mutation.RemoveSubtree(MOUNT, node.parent, node.name));
                    case 15 -> fs.unlink(node.parent, own);
                    default -> {
                        fs.apply(new Mutation.RemoveSubtree(MOUNT, node.parent, node.name));
                        entries(Inodes.TRASH, 0).forEach(
                                holder -> fs.apply(new Mutation.RemoveSubtree(MOUNT, Inodes.TRASH, holder.name())));
                        fs.awaitBackground();
                    }
                }
            });
            assertNotEquals(Reason.INTERNAL, rejected);
            fs.clock.passMillis(1);
        }

        private void write(long file) {
            fs.apply(new Mutation.WriteContent(MOUNT, file,
                    new ContentChange.Replace(Content.inline(("text " + writes++).getBytes(UTF_8)))));
        }

        private void restore(long version) {
            SortedMap<String, Node> then = read(version);
            SortedMap<String, Node> before = read(0);
            String path = any(then.keySet().stream()
                    .filter(one -> random.nextInt(3) == 0
                            || Objects.requireNonNull(then.get(one)).type == FileType.DIRECTORY)
                    .toList());
            boolean isColleague = random.nextInt(2) == 0;
            Way way = any(List.of(Way.values()));
            String what = way + " restore of '" + path + "' by " + (isColleague ? "ben" : "root") + "\nthen " + then
                    + "\nbefore " + before + "\n";
            Node above = path.isEmpty() ? before.get("") : before.get(path.substring(0, path.lastIndexOf('/')));
            boolean isPossible = above != null && above.type == FileType.DIRECTORY
                    && (!isColleague || isAtOrBelow(path, TEAM));
            Predicate<String> inside = one -> isAtOrBelow(one, path);
            List<Long> linksOutside = linkCounts(part(before, inside.negate()));
            try {
                start(path.isEmpty() ? "/" : path, version, isColleague, way);
                assertTrue(isPossible, what);
            } catch (NamespaceException e) {
                if (isPossible) {
                    throw new AssertionError(what, e);
                }
                assertEquals(before, read(0), what);
                return;
            }
            SortedMap<String, Node> after = read(0);
            assertEquals(linksOutside, linkCounts(part(before, inside.negate())), what + "linked elsewhere");
            assertEquals(part(before, inside.negate()), part(after, inside.negate()), what + "changed elsewhere");
            assertEquals(shape(part(then, inside)), shape(part(after, inside)), what + "after " + after);
            requireNothingLost(part(then, inside), part(before, inside), what);
            part(then, inside).forEach((one, was) -> {
                Node is = before.get(one);
                if (is != null && is.inode == was.inode && is.state.equals(was.state)
                        && part(before, inside.negate()).values().stream()
                                .noneMatch(other -> other.inode == was.inode)) {
                    assertEquals(was.inode, Objects.requireNonNull(after.get(one)).inode, what + "renumbered " + one);
                }
            });
            SortedMap<String, Node> once = read(0);
            start(path.isEmpty() ? "/" : path, version, isColleague, Way.AT_ONCE);
            assertEquals(once, read(0), what + "a repeated restore");
        }

        private List<Long> linkCounts(Map<String, Node> nodes) {
            return nodes.values().stream().filter(node -> node.type != FileType.DIRECTORY)
                    .map(node -> fs.stat(node.inode).linkCount()).toList();
        }

        /** Requires that each file that the restored version lacks still exists with its bytes, in the tree or in the trash. */
        private void requireNothingLost(Map<String, Node> then, Map<String, Node> before, String what) {
            before.forEach((path, node) -> {
                if (node.type == FileType.FILE && then.values().stream().noneMatch(was -> was.inode == node.inode)) {
                    Entry kept = fs.namespace().lookupInode(MOUNT, node.inode, 0);
                    assertNotNull(kept, what + "lost " + path);
                    assertTrue(node.state.endsWith(bytes(kept.attributes(), 0)), what + "overwrote " + path);
                }
            });
        }

        private void start(String path, long version, boolean isColleague, Way way) {
            Namespace user = new AccessControl(fs.namespace(), true).as(isColleague ? "ben" : "root");
            byte[] bytes = path.getBytes(UTF_8);
            if (way == Way.ATOMIC) {
                user.rollback(MOUNT, bytes, version, _ -> {});
                return;
            }
            PathRestore found = PathRestore.resolve(user, MOUNT, bytes, null, version, false, Missing.REFUSE);
            if (way == Way.AT_ONCE) {
                assertEquals(0, user.restorePath(MOUNT, found, _ -> {}).missing());
                return;
            }
            // Only the executor takes the size of a batch. The origin is the one that access control would choose.
            PathRestore limited = new PathRestore(found.source(), version, found.directory(), found.name(),
                    Missing.REFUSE, false, isColleague ? team : 0);
            int crashAfter = way == Way.CRASH ? random.nextInt(8) : Integer.MAX_VALUE;
            try {
                fs.namespace().restorePath(MOUNT, limited, 1 + random.nextInt(12), changes -> {
                    if (changes > crashAfter) {
                        throw new Crash();
                    }
                });
            } catch (Crash _) {
                fs.reopen();
            }
        }

        private static boolean isAtOrBelow(String path, String top) {
            return path.equals(top) || path.startsWith(top + "/");
        }

        private static SortedMap<String, Node> part(SortedMap<String, Node> all, Predicate<String> paths) {
            SortedMap<String, Node> part = new TreeMap<>(all);
            part.keySet().removeIf(paths.negate());
            return part;
        }

        /** Returns the states, each with the first path of its inode, so that hard links are compared too. */
        private static Map<String, String> shape(SortedMap<String, Node> tree) {
            Map<Long, String> firstPaths = new HashMap<>();
            Map<String, String> shape = new TreeMap<>();
            tree.forEach((path, node) -> shape.put(path,
                    node.state + " as " + firstPaths.computeIfAbsent(node.inode, _ -> path)));
            return shape;
        }

        /** Returns the whole mount by path. The root has the empty path. */
        private SortedMap<String, Node> read(long version) {
            SortedMap<String, Node> all = new TreeMap<>();
            add("", fs.namespace().lookupInode(MOUNT, ROOT, version), version, all);
            return all;
        }

        private void add(String path, Entry entry, long version, Map<String, Node> all) {
            Attributes a = entry.attributes();
            all.put(path, new Node(a.inode(), entry.parent(), entry.name(), a.type(),
                    a.type() + " " + Integer.toOctalString(a.mode()) + " " + (a.isDirectory() ? 0 : a.mtimeNs()) + " "
                            + fs.namespace().listXattrs(MOUNT, a.inode(), version).stream()
                                    .map(xattr -> new String(xattr.value(), UTF_8)).toList()
                            + bytes(a, version)));
            if (a.isDirectory()) {
                entries(a.inode(), version).forEach(below -> add(path + "/" + below.name(), below, version, all));
            }
        }

        private String bytes(Attributes a, long version) {
            byte[] bytes = a.type() == FileType.FILE
                    ? fs.namespace().contents().read(MOUNT, a.inode(), 0, 0, 1, version).content().data()
                    : a.target();
            return bytes == null ? "" : " " + new String(bytes, UTF_8);
        }

        private List<Entry> entries(long directory, long version) {
            return fs.namespace().readDirPlus(MOUNT, directory, null, 1_000, version).entries();
        }
    }
}
