package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.tree.BytePaths;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A seeded churn of two trees that an earlier release has merged into one directory. The scanner is no administrator, and in some rounds may not read one directory. After
 * each scan, three invariants must hold:
 *
 * <ul>
 * <li>It has deleted no entry of the other source, no stored bytes, and nothing below the unreadable directory.
 * <li>It has not waited for a grant. Each grant that is in force is on its own directory, and is in force if the scan has found that directory.
 * <li>Each label is on an entry or kept, and the label of a file that the scan has found is on that file.
 * </ul>
 *
 * <p>The trees share two directories, whose grants stay in force. All other names start with the letter of their tree.
 * {@code -Dnokv.rounds} sets the length.
 */
@Tag(Tier.SYSTEM)
class TwoSourcesChurnTest {
    private static final List<String> SHARED = List.of("shared", "shared/inner");
    private static final int CHANGES_PER_ROUND = 12;

    @TempDir
    private Path directory;
    private FollowedTree tree;
    private Users users;
    private Random random;
    private int names;
    private final List<String> history = new ArrayList<>();
    /** The entries that have left each tree, and may return under a new name. */
    private final Map<Path, List<Path>> outside = new HashMap<>();
    private final Set<Long> pushed = new HashSet<>();
    /** The place of each label before the round. */
    private final Map<String, String> formerPlaces = new HashMap<>();
    /** The identities of the granted directories by grantee, and of the labelled files by label. */
    private final Map<String, Sources.Identity> grants = new TreeMap<>();
    private final Map<String, Sources.Identity> labels = new TreeMap<>();

    @Test
    void noScanTakesWhatIsNotItsOwn() {
        TestSeed.check(TwoSourcesChurnTest.class, seeded -> {
            random = seeded;
            try (FollowedTree followed = new FollowedTree(directory)) {
                tree = followed;
                assumeTrue(!tree.shell("stat -c %W .").strip().equals("0"), "the file system has no birth times");
                run(Integer.getInteger("nokv.rounds", Tier.size(16, 150)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void run(int rounds) throws IOException {
        Path second = Files.createDirectory(directory.resolve("second"));
        users = tree.database.namespace().users();
        users.create("root", null, true);
        users.create("scanner", null, false);
        users.grant("scanner", MOUNT, ROOT, Privilege.WRITE);
        tree.importer = new AccessControl(tree.database.namespace(), false).as("scanner");
        for (Path source : List.of(tree.top, second)) {
            Files.createDirectories(source.resolve(SHARED.getLast()));
            outside.put(source, new ArrayList<>());
            for (int i = 0; i < 2 * CHANGES_PER_ROUND; i++) {
                create(source);
            }
            tree.merge(source);
        }
        SHARED.forEach(path -> {
            users.create(path.replace('/', '_'), null, false);
            users.grant(path.replace('/', '_'), MOUNT, tree.stat(path).inode(), Privilege.READ);
        });
        for (int round = 0; round < rounds; round++) {
            history.clear();
            Path source = random.nextBoolean() ? tree.top : second;
            boolean follows = source.equals(tree.top) && random.nextBoolean();
            boolean hasEvents = follows && random.nextBoolean();
            history.add("round " + round + " of " + letter(source) + (follows ? " by a follower" : "")
                    + (hasEvents ? " with events" : ""));
            if (hasEvents) {
                tree.follow(Watching.INOTIFY);
            }
            attach();
            Map<String, Long> before = inodes();
            formerPlaces.clear();
            tree.kept(KeptAttributes.Selection.LOST).forEach(row -> row.xattrs()
                    .forEach(xattr -> formerPlaces.put(new String(xattr.value(), UTF_8), "kept for " + row.path())));
            tree.labels().forEach((path, label) -> formerPlaces.merge(label, "on " + path, (a, b) -> a + " and " + b));
            for (int i = 0; i < CHANGES_PER_ROUND; i++) {
                change(source);
            }
            String unreadable = hasEvents ? "" : unreadable(source);
            tree.deniedName = unreadable.substring(unreadable.lastIndexOf('/') + 1);
            scan(source, follows, hasEvents, unreadable);
            tree.deniedName = "";
            checkEntries(source, before, unreadable);
            checkGrantsAndLabels(source, unreadable);
        }
        assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10));
    }

    private void scan(Path source, boolean follows, boolean hasEvents, String unreadable) {
        if (!follows) {
            ImportReport report = tree.runImport(source, true);
            assertEquals(unreadable.isEmpty(), report.complete(), () -> story(report.warnings()));
            return;
        }
        if (!hasEvents) {
            tree.start(Watching.NONE);
        }
        tree.catchUp(!hasEvents);
        tree.stop();
    }

    private String story(Object subject) {
        return subject + " after\n" + String.join("\n", history);
    }

    private char letter(Path source) {
        return source.equals(tree.top) ? 'a' : 'b';
    }

    private static List<String> paths(Path source) throws IOException {
        try (Stream<Path> walk = Files.walk(source)) {
            return walk.skip(1).map(path -> source.relativize(path).toString()).sorted().toList();
        }
    }

    private Map<String, Long> inodes() {
        Map<String, Long> inodes = new TreeMap<>();
        tree.items().forEach((path, item) -> inodes.put(path, item.entry().inode()));
        return inodes;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static boolean isWithin(String path, String above) {
        return !above.isEmpty() && BytePaths.isWithin(path, above);
    }

    /** Returns an unused name in a directory of the source that is not at or below {@code avoided}. */
    private Path fresh(Path source, String avoided) throws IOException {
        String parent = any(Stream.concat(Stream.of(""), paths(source).stream())
                .filter(path -> Files.isDirectory(source.resolve(path)) && !isWithin(path, avoided)).toList());
        return source.resolve(parent).resolve(letter(source) + Integer.toString(names++));
    }

    private void create(Path source) throws IOException {
        Path path = fresh(source, "");
        history.add("create " + path);
        if (random.nextInt(3) == 0) {
            Files.createDirectory(path);
        } else {
            Files.createFile(path);
        }
    }

    private void change(Path source) throws IOException {
        List<String> own = paths(source).stream().filter(path -> !SHARED.contains(path)).toList();
        int kind = own.size() < CHANGES_PER_ROUND ? 0 : random.nextInt(9);
        if (kind < 3) {
            create(source);
            return;
        }
        String path = any(own);
        Path file = source.resolve(path);
        List<Path> away = outside.get(source);
        history.add(kind + ": " + path);
        if (kind == 3) {
            TreeChurn.delete(file);
        } else if (kind == 4) {
            history.add("to " + Files.move(file, fresh(source, path)));
        } else if (kind < 7) {
            boolean isReplaced = kind == 6 && Files.isDirectory(file);
            away.add(Files.move(file, directory.resolve("outside" + names++)));
            if (isReplaced) {
                Files.createFile(Files.createDirectory(file).resolve(letter(source) + Integer.toString(names++)));
            }
        } else if (!away.isEmpty()) {
            history.add("back at " + Files.move(away.remove(random.nextInt(away.size())), fresh(source, "")));
        }
    }

    /** Returns a directory that the next scan may not read, or an empty string. */
    private String unreadable(Path source) throws IOException {
        List<String> all = paths(source).stream()
                .filter(path -> !SHARED.contains(path) && Files.isDirectory(source.resolve(path))).toList();
        String path = (all.isEmpty() || random.nextInt(3) > 0) ? "" : any(all);
        history.add("unreadable: " + path);
        return path;
    }

    /** Adds labels and grants, and pushes a file. */
    private void attach() {
        tree.items().forEach((path, item) -> {
            Attributes entry = item.entry().attributes();
            Sources.Identity identity = new Sources.Identity(entry.facts().inode(), entry.facts().birthNs());
            if (identity.inode() == 0 || SHARED.contains(path) || labels.containsValue(identity)
                    || grants.containsValue(identity) || random.nextInt(6) > 0) {
                return;
            }
            String name = "n" + names++;
            history.add(name + " on " + path);
            if (entry.isDirectory()) {
                users.create(name, null, false);
                users.grant(name, MOUNT, entry.inode(), Privilege.READ);
                grants.put(name, identity);
            } else {
                tree.label(path, name);
                labels.put(name, identity);
            }
        });
        pushed.add(tree.push(random.nextBoolean() ? ROOT : tree.stat(any(SHARED)).inode(), "pushed" + names++));
    }

    private void checkEntries(Path source, Map<String, Long> before, String unreadable) throws IOException {
        Map<String, Long> after = inodes();
        Predicate<String> isOwn = path -> path.charAt(path.lastIndexOf('/') + 1) == letter(source);
        before.forEach((path, inode) -> assertTrue(isOwn.test(path) || inode.equals(after.get(path)),
                () -> story("lost " + path)));
        assertTrue(after.values().containsAll(pushed), () -> story("lost stored bytes"));
        assertEquals(paths(source).stream().filter(path -> isOwn.test(path) && !isWithin(path, unreadable)).toList(),
                after.keySet().stream().filter(path -> isOwn.test(path) && !isWithin(path, unreadable)).toList(),
                () -> story("the entries differ"));
        // A granted directory may have moved out of the unreadable one, with its entries.
        before.forEach((path, inode) -> assertTrue(
                !isWithin(path, unreadable) || !after.containsKey(unreadable)
                        || !before.get(unreadable).equals(after.get(unreadable))
                        || after.containsValue(inode) || hasLeft(path, unreadable, after),
                () -> story("lost the unread " + path)));
    }

    /** Returns whether a directory between the unreadable one and a path is no longer there. */
    private static boolean hasLeft(String path, String unreadable, Map<String, Long> after) {
        return !BytePaths.parent(path).equals(unreadable) && !after.containsKey(BytePaths.parent(path));
    }

    private void checkGrantsAndLabels(Path source, String unreadable) {
        Map<Sources.Identity, String> found = new HashMap<>();
        Map<Long, Sources.Identity> identities = new HashMap<>();
        tree.items().forEach((path, item) -> {
            SourceFacts facts = item.entry().attributes().facts();
            identities.put(item.entry().inode(), new Sources.Identity(facts.inode(), facts.birthNs()));
            if (unreadable.isEmpty() && Files.exists(source.resolve(path))) {
                found.put(identities.get(item.entry().inode()), path);
            }
        });
        SHARED.forEach(path -> assertEquals(Set.of(tree.stat(path).inode()),
                users.find(path.replace('/', '_')).directories(MOUNT, Privilege.READ),
                () -> story("the grant on " + path)));
        grants.forEach((grantee, identity) -> {
            List<Sources.Identity> readable = users.find(grantee).directories(MOUNT, Privilege.READ).stream()
                    .map(identities::get).filter(Objects::nonNull).toList();
            assertTrue(readable.equals(List.of(identity)) || (readable.isEmpty() && !found.containsKey(identity)),
                    () -> story("the grant " + grantee + " is on " + readable));
            assertTrue(
                    !readable.isEmpty() || users.boundGrants().stream()
                            .anyMatch(each -> each.grantee().equals(grantee) && each.isSuspended()),
                    () -> story("the grant " + grantee + " is silently gone"));
        });
        Map<String, String> current = tree.labels();
        Set<String> kept = new HashSet<>();
        tree.kept(KeptAttributes.Selection.LOST)
                .forEach(row -> row.xattrs().forEach(xattr -> kept.add(new String(xattr.value(), UTF_8))));
        labels.forEach((label, identity) -> {
            assertTrue(current.containsValue(label) || kept.contains(label),
                    () -> story("the label " + label + " is destroyed; it was " + formerPlaces.get(label) + ", and "
                            + tree.kept(KeptAttributes.Selection.PENDING).size() + " rows are pending"));
            if (found.containsKey(identity)) {
                assertEquals(label, current.get(found.get(identity)),
                        () -> story("the label of " + found.get(identity)));
            }
        });
    }
}
