package io.nokv.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static io.nokv.sql.engine.PrivateMount.LOGINS;
import static io.nokv.sql.engine.PrivateMount.NAME;
import static io.nokv.sql.engine.PrivateMount.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what each login reads and changes with a model of private entries, in the latest and in earlier versions. {@code -Dnokv.seconds=N} continues
 * with further trees for N seconds.
 */
@Tag(Tier.INTEGRATION)
final class PrivateFilesModelTest {
    private static final List<Integer> FILE_MODES = List.of(0600, 0400, 0644, 0640, 0604);
    private static final List<Integer> DIRECTORY_MODES = List.of(0700, 0755, 0755, 0750, 0701);

    /** @param text null for a directory */
    private record Node(long inode, long parent, String name, String creator, int mode, @Nullable String text) {
        boolean excludes(String login) {
            return (mode & 077) == 0 && !login.equals(creator) && !login.equals("root");
        }
    }

    /** The entries below the top directory at one version. */
    private record Tree(long version, Map<Long, Node> nodes) {
        Node get(long inode) {
            return Objects.requireNonNull(nodes.get(inode));
        }

        /** Returns the inode and its ancestors, without the top directory. */
        List<Node> chain(long inode) {
            return Stream.iterate(nodes.get(inode), Objects::nonNull, node -> nodes.get(node.parent)).toList();
        }

        boolean opens(String login, long inode) {
            return chain(inode).stream().noneMatch(node -> node.excludes(login));
        }

        boolean sees(String login, Node node) {
            return opens(login, node.parent);
        }

        String path(long inode) {
            return "/top" + chain(inode).reversed().stream().map(node -> "/" + node.name).collect(Collectors.joining());
        }

        List<Node> below(long inode) {
            return nodes.values().stream()
                    .filter(node -> chain(node.inode).stream().anyMatch(each -> each.inode == inode)).toList();
        }
    }

    @Test
    void onlyItsCreatorReadsAPrivateEntry() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        TestSeed.check(PrivateFilesModelTest.class, random -> {
            long denied = 0;
            int trees = 0;
            for (; trees < Tier.size(3, 12) || System.nanoTime() < end; trees++) {
                try (PrivateMount mount = new PrivateMount(trees % 3 != 2)) {
                    mount.all.contents().setOption(NAME, MountOption.PRIVATE_FILES, true);
                    denied += new Model(mount, random).run();
                }
            }
            System.out.println(trees + " trees, " + denied + " denied reads");
            assertTrue(denied > 20, "denied reads: " + denied);
        });
    }

    /** One random history. */
    private static final class Model {
        private final PrivateMount mount;
        private final RandomGenerator random;
        private final Tree live = new Tree(0, new TreeMap<>());
        private final List<Tree> versions = new ArrayList<>();
        /** The files in the trash, with the logins that the modes within their removed tree exclude. */
        private final Map<Long, List<String>> trashed = new TreeMap<>();
        /** The logins that have been able to see each name, or to read each text, at some version. */
        private final Map<String, Set<String>> known = new HashMap<>();
        /** The last state of each entry, also after its removal. */
        private final Map<Long, Node> last = new HashMap<>();
        private int count;
        private long denied;

        Model(PrivateMount mount, RandomGenerator random) {
            this.mount = mount;
            this.random = random;
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        long run() {
            try (Namespace.Watch watch = mount.as("ben").watchSubtree(NAME, mount.top, 0)) {
                for (int round = 0; round < 12; round++) {
                    for (int i = 0; i < 8; i++) {
                        change(any(LOGINS));
                        recordKnowledge();
                    }
                    versions.add(new Tree(mount.all.readVersion(), new TreeMap<>(live.nodes)));
                    String login = any(LOGINS);
                    checkCalls(login, live);
                    checkCalls(login, any(versions));
                    checkQueries(login);
                    checkCopy(login, any(versions));
                    trashed.forEach((inode, excluded) -> assertFalse(
                            excluded.contains(login) && succeeds(() -> mount.read(login, inode, 0))));
                }
                for (WatchEvent event = watch.next(0); event != null; event = watch.next(0)) {
                    requireKnown("ben", String.valueOf(event.name()));
                }
            }
            LOGINS.forEach(this::checkJournal);
            assertEquals(List.of(), Fsck.findings(mount.sql.fs.runner.latest(), 10));
            return denied;
        }

        /** Returns whether a login may open an entry at a version. A file that was made private later is closed. */
        private boolean opens(String login, Tree tree, Node node) {
            return tree.opens(login, node.inode)
                    && (node.text == null || !last.getOrDefault(node.inode, node).excludes(login));
        }

        private void recordKnowledge() {
            last.putAll(live.nodes);
            for (Node node : live.nodes.values()) {
                for (String login : LOGINS) {
                    Set<String> words = known.computeIfAbsent(login, _ -> new TreeSet<>());
                    if (live.sees(login, node)) {
                        words.add(node.name);
                    }
                    if (node.text != null && live.opens(login, node.inode)) {
                        words.add("x:" + node.text);
                    }
                }
            }
        }

        private void requireKnown(String login, String word) {
            assertTrue(!word.matches("n[0-9]+|x:.*") || Objects.requireNonNull(known.get(login)).contains(word),
                    login + " has learned " + word);
        }

        private void change(String login) {
            List<Long> directories = Stream.concat(Stream.of(mount.top),
                    live.nodes.values().stream().filter(node -> node.text == null).map(Node::inode)).toList();
            long parent = any(directories);
            int kind = live.nodes.isEmpty() ? 0 : random.nextInt(12);
            if (kind < 6) {
                create(login, parent, kind < 2);
                return;
            }
            Node node = any(List.copyOf(live.nodes.values()));
            long inode = node.inode;
            Node next = node;
            if (kind < 9) {
                int mode = any(node.text == null ? DIRECTORY_MODES : FILE_MODES);
                next = new Node(inode, node.parent, node.name, node.creator, mode, node.text);
                next = expect(live.opens(login, inode) && !next.excludes(login), () -> mount.chmod(login, inode, mode))
                        ? next
                        : node;
            } else if (kind == 9 && node.text != null) {
                String text = "t" + count++;
                if (expect(live.opens(login, inode), () -> mount.write(login, inode, text))) {
                    next = new Node(inode, node.parent, node.name, node.creator, node.mode, text);
                }
            } else if (kind == 10 && parent != node.parent
                    && live.chain(parent).stream().noneMatch(each -> each.inode == inode)) {
                FileName name = FileName.of(node.name);
                if (expect(live.sees(login, node) && live.opens(login, parent), () -> mount.as(login).apply(
                        new Mutation.Rename(NAME, node.parent, name, NAME, parent, name,
                                Mutation.RenameMode.NO_REPLACE),
                        null))) {
                    next = new Node(inode, parent, node.name, node.creator, node.mode, node.text);
                }
            } else if (kind == 11 && expect(live.sees(login, node), () -> mount.as(login)
                    .apply(new Mutation.RemoveSubtree(NAME, node.parent, FileName.of(node.name)), null))) {
                List<Node> removed = live.below(inode);
                removed.stream().filter(each -> each.text != null).forEach(file -> trashed.put(file.inode,
                        LOGINS.stream().filter(other -> live.chain(file.inode).stream()
                                .anyMatch(each -> removed.contains(each) && each.excludes(other))).toList()));
                removed.forEach(each -> live.nodes.remove(each.inode));
                return;
            }
            live.nodes.put(inode, next);
        }

        private static boolean expect(boolean isAllowed, Runnable call) {
            assertEquals(isAllowed, succeeds(call));
            return isAllowed;
        }

        private void create(String login, long parent, boolean isDirectory) {
            String name = "n" + count++;
            int mode = any(isDirectory ? DIRECTORY_MODES : FILE_MODES);
            String text = isDirectory ? null : "t" + count++;
            String path = live.path(parent) + "/" + name;
            boolean isAllowed = live.opens(login, parent);
            if (isAllowed && random.nextBoolean()) {
                mount.sql.update(mount.session(login), "INSERT INTO files (path, type, mode) VALUES (?, ?, ?)", path,
                        isDirectory ? "DIRECTORY" : "FILE", mode);
            } else if (!expect(isAllowed, () -> mount.create(login, parent, name,
                    isDirectory ? NewInode.directory(mode) : NewInode.file(mode)))) {
                return;
            }
            long inode = mount.all.stat(NAME, EntryPath.of(path), 0).entry().inode();
            if (text != null) {
                mount.write(login, inode, text);
            }
            live.nodes.put(inode, new Node(inode, parent, name, login, mode, text));
        }

        private void checkCalls(String login, Tree tree) {
            LocalNamespace user = mount.as(login);
            for (Node node : tree.nodes.values()) {
                boolean opens = opens(login, tree, node);
                denied += opens ? 0 : 1;
                expect(tree.sees(login, node), () -> user.getAttr(NAME, node.inode, tree.version));
                expect(tree.sees(login, node),
                        () -> user.stat(NAME, EntryPath.of(tree.path(node.inode)), tree.version));
                if (node.text == null) {
                    expect(opens, () -> user.readDirPlus(NAME, node.inode, null, 10, tree.version));
                } else {
                    expect(opens, () -> assertEquals(node.text, mount.read(login, node.inode, tree.version)));
                    assertEquals(opens,
                            user.contents().readAll(NAME, List.of(node.inode), tree.version).getFirst() != null);
                }
            }
            List<String> keys = tree.nodes.values().stream().filter(node -> tree.sees(login, node))
                    .map(node -> tree.path(node.inode).substring("/top/".length()) + (node.text == null ? "/" : ""))
                    .sorted().toList();
            String from = tree.nodes.isEmpty()
                    ? ""
                    : tree.path(any(List.copyOf(tree.nodes.keySet()))).substring("/top/".length());
            for (String start : List.of("", from)) {
                TreeRange range = new TreeRange(new byte[0], start.getBytes(UTF_8), new byte[0],
                        TreeRange.Directories.ALL);
                assertEquals(keys.stream().filter(key -> key.compareTo(start) >= 0).toList(),
                        user.listSubtree(NAME, mount.top, range, List.of(), 1_000, tree.version).items().stream()
                                .map(item -> new String(item.key(), UTF_8)).toList());
            }
            DiskUsage usage = user.du(NAME, mount.top, tree.version);
            assertEquals(keys.size() + 1, usage.files() + usage.directories());
        }

        private void checkQueries(String login) {
            List<Node> visible = live.nodes.values().stream().filter(node -> live.sees(login, node)).toList();
            assertEquals(visible.stream().map(node -> live.path(node.inode) + "|" + node.creator + "|"
                    + (node.text != null && live.opens(login, node.inode) ? "x:" + node.text : "NULL")).sorted()
                    .toList(),
                    mount.lines(login, "SELECT path, creator, checksum FROM files WHERE path LIKE '/top/%'"));
            assertEquals(List.of(Integer.toString(visible.size())),
                    mount.lines(login, "SELECT count(*) FROM files WHERE path LIKE '/top/%'"));
            assertEquals(visible.stream().map(Node::name).sorted().toList(),
                    mount.lines(login, "SELECT name FROM entries WHERE name LIKE 'n%'"));
            assertEquals(
                    visible.stream().filter(node -> node.text != null && live.opens(login, node.inode))
                            .map(node -> "x:" + node.text).sorted().toList(),
                    mount.lines(login, "SELECT checksum FROM contents"));
        }

        /** Copies a directory of a version as a clone or a draft, and compares it with itself. */
        private void checkCopy(String login, Tree tree) {
            List<Node> directories = tree.nodes.values().stream()
                    .filter(node -> node.text == null && live.nodes.containsKey(node.inode)).toList();
            if (directories.isEmpty()) {
                return;
            }
            long inode = any(directories).inode;
            List<Node> nodes = tree.below(inode);
            LocalNamespace user = mount.as(login);
            FileName name = FileName.of("copy");
            boolean isDraft = random.nextBoolean();
            if (expect(nodes.stream().allMatch(node -> opens(login, tree, node)), isDraft
                    ? () -> user.drafts().create(NAME, inode, tree.version, mount.top, name, _ -> {})
                    : () -> user.cloneSubtree(NAME, inode, tree.version, mount.top, name, _ -> {}))) {
                String other = any(LOGINS);
                for (Node file : nodes.stream().filter(node -> node.text != null).toList()) {
                    String path = "/top/copy" + tree.path(file.inode).substring(tree.path(inode).length());
                    long copy = mount.all.stat(NAME, EntryPath.of(path), 0).entry().inode();
                    expect(tree.chain(file.inode).stream().noneMatch(
                            node -> nodes.contains(node) && node.excludes(other)), () -> mount.read(other, copy, 0));
                }
                mount.all.apply(new Mutation.RemoveSubtree(NAME, mount.top, name), null);
                // The copy has shown its names in another place.
                LOGINS.forEach(each -> nodes.stream()
                        .filter(node -> tree.chain(node.parent).stream()
                                .noneMatch(above -> nodes.contains(above) && above.excludes(each)))
                        .forEach(node -> {
                            Set<String> words = Objects.requireNonNull(known.get(each));
                            words.add(node.name);
                            words.add(node.excludes(each) ? "" : "x:" + node.text);
                        }));
            }
            if (nodes.stream().anyMatch(node -> !tree.sees(login, node))) {
                expect(false, () -> user.diff(NAME, inode, tree.version, tree.version, _ -> {}).close());
            }
        }

        /** The journal has no checksum of a private state, and no name in a directory that is private now. */
        private void checkJournal(String login) {
            List<JournalEntry> changes = mount.as(login).journals().read(NAME, JournalQuery.ALL, 1_000);
            assertFalse(changes.isEmpty());
            for (JournalEntry change : changes) {
                Stream.of(change.place(), change.oldPlace()).filter(Objects::nonNull)
                        .flatMap(place -> place.directories().stream())
                        .filter(live.nodes::containsKey)
                        .forEach(directory -> assertFalse(live.get(directory).excludes(login), change::toString));
                Stream.of(change.before(), change.after()).filter(Objects::nonNull)
                        .filter(state -> !state.checksum().isEmpty()).forEach(state -> {
                            Attributes of = state.attributes();
                            assertFalse(new Node(0, 0, "", of.creator().name(), of.mode(), null).excludes(login),
                                    change::toString);
                        });
            }
        }
    }
}
