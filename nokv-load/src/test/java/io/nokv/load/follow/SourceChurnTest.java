package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.load.directory.Exclusion;
import io.nokv.load.directory.LocalMirror.Watching;
import io.nokv.load.purge.PurgeCheck;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A seeded churn of a real tree, with sparse files, hard links, reads, editors' saves, exchanges, a bind mount and a replaced top directory. Whenever a
 * wait returns, the index must equal {@code find}, and each label must be on its file. After a sync and a comparison, the totals must equal {@code du},
 * and the access times must be right to within a day. In some rounds the follower is stopped, so that only a comparison sees the changes.
 *
 * <p>Within a round, a path takes part in one change. Otherwise the outcome would depend on timing: a file that is moved away and deleted leaves its
 * labels to a successor only if the follower has not seen the move. The mount needs root. {@code -Dnokv.rounds} sets the length, and
 * {@code -Dnokv.runs} repeats a test with further seeds that derive from the first.
 */
@Tag(Tier.SYSTEM)
class SourceChurnTest {
    private static final int CHANGES_PER_ROUND = 25;
    private static final String MOUNT_POINT = "mnt";
    /** The directory of the slow and the excluded entries, which the other changes leave alone. */
    private static final String RESERVED = "reserved";
    private static final int AT_FDCWD = -100;
    private static final int RENAME_EXCHANGE = 2;

    private interface Churn {
        void run() throws IOException;
    }

    @TempDir
    private Path temporary;
    private Path directory;
    private FollowedTree tree;
    private Random random;
    private boolean isMounted;
    /** The expected labels by path. */
    private final Map<String, String> labels = new TreeMap<>();
    /** The paths that this round has changed, and its changes. */
    private final List<String> busy = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    /** The paths that had several names at the start of the round. */
    private final List<String> linked = new ArrayList<>();
    private int names;
    /** The paths whose files this round has written or replaced. */
    private final Set<String> written = new HashSet<>();

    @Test
    void theIndexEqualsTheTreeAndLabelsStayOnTheirFiles() {
        check(() -> run(Integer.getInteger("nokv.rounds", Tier.size(24, 70))));
    }

    /** Makes the changes between the reads of a comparison, which the other test does only by chance. */
    @Test
    void changesDuringAComparisonLeaveLabelsOnTheirFiles() {
        check(() -> runDuringComparisons(Integer.getInteger("nokv.rounds", Tier.size(12, 70))));
    }

    @Test
    void standbysSurviveKillsAndBadMountsWithoutEvents() {
        check(() -> runWithFaults(Integer.getInteger("nokv.rounds", Tier.size(8, 40))));
    }

    @Test
    void aFollowerAgreesWithAnImport() {
        check(() -> runBesideImports(Integer.getInteger("nokv.rounds", Tier.size(10, 60))));
    }

    private void runBesideImports(int rounds) throws IOException {
        tree.shell("mkdir -p a/{a,b}/c b/{a,b}/c " + RESERVED + "/d; touch -d 2020-01-01 {a,b}/{a,b}/{f,g} " + RESERVED
                + "/d/slow");
        long usualHangMillis = tree.hangMillis;
        Exclusion anchored = Exclusion.ofPattern("/" + RESERVED + "/out*/x.tmp.key");
        tree.excluded = Set.of(anchored);
        tree.follow(Watching.INOTIFY);
        try (ImportedTwin twin = new ImportedTwin(tree)) {
            for (int round = 0; round < rounds; round++) {
                history.clear();
                busy.clear();
                busy.add(RESERVED);
                addLabels();
                twin.copyLabels();
                tree.items().keySet().stream()
                        .filter(path -> isFree(path) && tree.stat(path).isDirectory() && random.nextInt(5) == 0)
                        .forEach(path -> {
                            history.add("grant " + path);
                            twin.grant(path);
                        });
                boolean isSlow = round % 20 == 7;
                boolean isStopped = isSlow || random.nextBoolean();
                history.add("round " + round + (isStopped ? " without events" : ""));
                if (isStopped) {
                    tree.stop();
                    tree.excluded = Set.of(anchored,
                            Exclusion.ofPattern(List.of("*.tmp", "*.tmp/", "[01].tmp", "none").get(random.nextInt(4))));
                }
                for (int i = 0; i < CHANGES_PER_ROUND; i++) {
                    change();
                }
                tree.shell("cd " + RESERVED + "; echo >> d/slow; for n in " + random.nextInt(4) + ".tmp d/"
                        + random.nextInt(2)
                        + ".tmp; do rm -r $n || " + (random.nextBoolean() ? "mkdir -p $n/in" : "touch $n") + "; done");
                tree.shell("cd " + RESERVED + "; mv in out" + round + " || { mkdir in; "
                        + (random.nextBoolean() ? "mkdir" : "touch") + " in/x.tmp.key; }");
                if (isStopped) {
                    tree.slowName = isSlow ? "slow" : "";
                    tree.hangMillis = isSlow ? 1_000 : usualHangMillis;
                    tree.start(Watching.INOTIFY);
                    Await.until("a complete comparison", () -> tree.obstacle(true) == null);
                    tree.slowName = "";
                } else {
                    tree.catchUp(false);
                }
                compareWithFind();
                twin.check(String.join("\n", history));
                if (isSlow) {
                    // On a busy machine, any call can exceed the short timeout, which would fail a wait.
                    tree.stop();
                    tree.hangMillis = usualHangMillis;
                    tree.follow(Watching.INOTIFY);
                }
            }
        }
    }

    private void check(Churn churn) {
        TestSeed.check(SourceChurnTest.class,
                seeded -> IntStream.range(0, Integer.getInteger("nokv.runs", 1)).forEach(run -> {
                    random = run == 0 ? seeded : new Random(seeded.nextLong());
                    labels.clear();
                    linked.clear();
                    isMounted = false;
                    try {
                        directory = Files.createTempDirectory(temporary, "churn");
                        try (FollowedTree followed = new FollowedTree(directory)) {
                            tree = followed;
                            assumeTrue(!tree.shell("stat -c %W .").strip().equals("0"),
                                    "the file system has no birth times");
                            churn.run();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }));
    }

    private void run(int rounds) throws IOException {
        tree.shell("mkdir ../data a b " + MOUNT_POINT + "; touch ../data/f a/f a/g b/f f g");
        tree.follow(Watching.INOTIFY);
        try {
            for (int round = 0; round < rounds; round++) {
                history.clear();
                busy.clear();
                addLabels();
                boolean isStopped = random.nextInt(4) == 0;
                history.add("round " + round + (isStopped ? " without events" : ""));
                if (isStopped) {
                    tree.stop();
                }
                if (round % 8 == 1) {
                    changeMount(isStopped);
                } else if (round % 8 == 3 && !isStopped) {
                    writeThroughLostName();
                } else if (round % 8 == 7 && isStopped) {
                    moveThroughUnreadableDirectory();
                } else if (round % 8 == 5) {
                    replaceTop();
                } else {
                    for (int i = 0; i < CHANGES_PER_ROUND; i++) {
                        change();
                    }
                }
                if (isStopped) {
                    tree.follow(Watching.INOTIFY);
                } else {
                    tree.catchUp(random.nextInt(3) == 0);
                }
                compareWithFind();
                if (round % 6 == 5 || round == rounds - 1) {
                    compareUsageAndAccessTimes();
                }
            }
            assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10));
        } finally {
            tree.stop();
            tree.run("umount -l " + MOUNT_POINT);
        }
    }

    private void runWithFaults(int rounds) throws IOException {
        tree.shell("mkdir ../data a b " + MOUNT_POINT + "; touch ../data/f a/f a/g b/f f g");
        tree.hasEvents = false;
        tree.hangMillis = 1_000;
        tree.batch = 4;
        tree.shell("mkdir old; touch -d '400 days ago' old/f{1..20}");
        written.clear();
        try {
            changeMount(true);
            tree.follow(Watching.NONE);
            assertEquals(20, checkPurgeList());
            for (int round = 0; round < rounds; round++) {
                history.clear();
                busy.clear();
                addLabels();
                history.add("round " + round);
                List<String> directories = tree.items().keySet().stream().filter(path -> tree.stat(path).isDirectory())
                        .toList();
                String subtree = directories.get(random.nextInt(directories.size()));
                AtomicInteger steps = new AtomicInteger(random.nextInt(3 * tree.items().size()));
                written.clear();
                for (int i = 0; i < CHANGES_PER_ROUND; i++) {
                    change();
                }
                checkPurgeList();
                if (random.nextBoolean()) {
                    history.add("wait for " + subtree);
                    assertNull(tree.obstacle(subtree, true));
                }
                if (round % 8 == 3) {
                    tree.hang(MOUNT_POINT);
                    assertNotNull(tree.obstacle(true));
                    tree.recover();
                } else {
                    history.add("kill after " + steps);
                    tree.killWhen(() -> steps.decrementAndGet() < 0, () -> tree.request("", true));
                    takeOver(isMounted && round % 4 == 1);
                }
                Await.until("a complete comparison", () -> tree.obstacle(true) == null);
                compareWithFind();
            }
            compareUsageAndAccessTimes();
            assertEquals(List.of(), Fsck.findings(tree.database.runner.latest(), 10));
        } finally {
            tree.recover();
            tree.stop();
            tree.run("umount -l " + MOUNT_POINT);
        }
    }

    /** Checks the files of the index, which has not seen this round's changes, and returns how many may be purged. */
    private int checkPurgeList() throws IOException {
        Instant cutoff = Instant.now().minus(Duration.ofDays(90));
        int passed = 0;
        try (PurgeCheck check = new PurgeCheck(cutoff, true, tree.notices::add)) {
            for (var item : tree.items().entrySet()) {
                Attributes row = item.getValue().entry().attributes();
                Path file = tree.top.toRealPath().resolve(item.getKey());
                if (check.check(new PurgeCheck.Candidate(file.toString(), row.facts().inode(), row.size(),
                        row.mtimeNs(), row.facts().ctimeNs())) == null) {
                    Map<String, Object> now = Files.readAttributes(file, "unix:*", NOFOLLOW_LINKS);
                    assertFalse(written.contains(item.getKey()), item.getKey());
                    assertEquals(
                            List.of(row.facts().inode(), row.size(),
                                    FileTime.from(row.mtimeNs(), TimeUnit.NANOSECONDS)),
                            List.of(now.get("ino"), now.get("size"), now.get("lastModifiedTime")), item.getKey());
                    assertTrue(((FileTime) now.get("lastAccessTime")).toInstant().isBefore(cutoff), item.getKey());
                    passed++;
                }
            }
        }
        return passed;
    }

    private void takeOver(boolean lacksMount) {
        tree.host = "host " + names++;
        if (lacksMount) {
            List<String> mounted = tree.items().keySet().stream().filter(path -> isAtOrBelow(path, MOUNT_POINT))
                    .toList();
            tree.shell("umount -l " + MOUNT_POINT);
            tree.start(Watching.NONE);
            assertNotNull(tree.obstacle(true));
            assertTrue(tree.items().keySet().containsAll(mounted));
            tree.stop();
            tree.shell("mount --bind ../data " + MOUNT_POINT);
        }
        tree.start(Watching.NONE);
    }

    private void runDuringComparisons(int rounds) throws IOException {
        // The number of reads varies, and must not affect which changes a seed makes.
        Random timing = new Random(random.nextLong());
        tree.shell("mkdir a b; touch a/f a/g b/f f g");
        tree.follow(Watching.INOTIFY);
        for (int round = 0; round < rounds; round++) {
            history.clear();
            busy.clear();
            addLabels();
            history.add("round " + round);
            int[] remaining = {CHANGES_PER_ROUND};
            int interval = 1 + tree.items().size() / CHANGES_PER_ROUND;
            tree.beforeEachStatus = () -> {
                synchronized (remaining) {
                    try {
                        if (remaining[0] > 0 && timing.nextInt(interval) == 0) {
                            remaining[0]--;
                            change();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };
            tree.catchUp(true);
            synchronized (remaining) {
                for (; remaining[0] > 0; remaining[0]--) {
                    change();
                }
            }
            tree.catchUp(false);
            compareWithFind();
        }
    }

    /** Some labels are equal, because an exchange must not take such a label from both files. */
    private void addLabels() {
        Map<Long, String> byInode = new HashMap<>();
        var items = tree.items();
        history.add("hard links: " + linked.stream().collect(groupingBy(path -> tree.stat(path).inode())).values());
        items.forEach((path, item) -> {
            if (!labels.containsKey(path) && !path.equals(MOUNT_POINT) && isFree(path) && random.nextInt(4) == 0) {
                String label = random.nextInt(3) == 0 ? "common" : "label " + names++;
                tree.label(path, label);
                byInode.put(item.entry().inode(), label);
            }
        });
        items.forEach((path, item) -> {
            if (byInode.containsKey(item.entry().inode())) {
                labels.put(path, byInode.get(item.entry().inode()));
            }
        });
    }

    /** Mounts a directory of the same device. If it is mounted, unmounts it for a while, during which waits must fail. */
    private void changeMount(boolean isStopped) {
        if (isMounted) {
            tree.shell("umount -l " + MOUNT_POINT);
            if (!isStopped) {
                // A mount point without stored entries has nothing to lose.
                boolean hasEntries = !tree.shell("ls -A ../data").isEmpty();
                assertEquals(hasEntries, tree.obstacle(true) != null);
                assertEquals(labels, tree.labels());
            }
        }
        isMounted = tree.run("mount --bind ../data " + MOUNT_POINT) == 0;
        history.add("mount: " + isMounted);
        if (!isStopped) {
            tree.catchUp(true);
        }
    }

    /** Writes to a file that has lost the name by which it was opened, and whose directory may have moved since. */
    private void writeThroughLostName() throws IOException {
        String parent = "n" + names++;
        history.add("write through a lost name in " + parent);
        try (var out = Files.newOutputStream(Files.createDirectory(local(parent)).resolve("first"))) {
            tree.catchUp(false);
            tree.shell("cd " + parent + "; ln first second; rm first");
            tree.catchUp(false);
            if (random.nextBoolean()) {
                move(parent, "n" + names++);
                tree.catchUp(false);
            }
            out.write(1);
        }
    }

    /** Moves a labelled file while the follower is stopped, and runs comparisons that may not read its new path. */
    private void moveThroughUnreadableDirectory() throws IOException {
        for (String path : List.copyOf(labels.keySet())) {
            if (!isAtOrBelow(path, MOUNT_POINT) && isPlainFile(path) && !linked.contains(path)) {
                String parent = "n" + names++;
                tree.deniedName = "n" + names++;
                history.add("hide " + path + " in " + parent);
                Files.createDirectory(local(parent));
                move(path, parent + "/" + tree.deniedName);
                tree.follow(Watching.INOTIFY);
                tree.stop();
                tree.deniedName = "";
                return;
            }
        }
    }

    /** Replaces the tree by a copy that has one more file. Every inode is new, so every path keeps its labels. */
    private void replaceTop() {
        history.add("replace the top");
        tree.shell(
                "cp -a . ../copy; touch ../copy/n" + names++ + (isMounted ? "; mount --bind ../data ../copy/mnt" : ""));
        exchange(tree.top, directory.resolve("copy"));
        tree.shell((isMounted ? "umount -l ../copy/mnt; " : "") + "rm -rf ../copy");
    }

    private Path local(String path) {
        return tree.top.resolve(path);
    }

    private static boolean isAtOrBelow(String path, String above) {
        return path.equals(above) || path.startsWith(above + "/");
    }

    private boolean isFree(String path) {
        return busy.stream().noneMatch(other -> isAtOrBelow(path, other) || isAtOrBelow(other, path));
    }

    private boolean isPlainFile(String path) throws IOException {
        return Files.isRegularFile(local(path), NOFOLLOW_LINKS)
                && Files.getAttribute(local(path), "unix:nlink", NOFOLLOW_LINKS).equals(1);
    }

    private void change() throws IOException {
        List<String> all;
        try (Stream<Path> walk = Files.walk(tree.top)) {
            all = walk.skip(1).map(path -> tree.top.relativize(path).toString()).sorted().toList();
        }
        List<String> free = all.stream().filter(path -> !path.equals(MOUNT_POINT) && isFree(path)).toList();
        if (free.isEmpty()) {
            return;
        }
        String path = free.get(random.nextInt(free.size()));
        // A rename or a link cannot cross the mount point.
        boolean isInMount = isAtOrBelow(path, MOUNT_POINT);
        List<String> others = free.stream().filter(other -> isAtOrBelow(other, MOUNT_POINT) == isInMount
                && !isAtOrBelow(other, path) && !isAtOrBelow(path, other)).toList();
        String other = others.isEmpty() ? null : others.get(random.nextInt(others.size()));
        String beside = other == null ? path : other;
        String fresh = (other != null && Files.isDirectory(local(other), NOFOLLOW_LINKS)
                ? other + "/"
                : beside.substring(0, beside.lastIndexOf('/') + 1)) + "n" + names++;
        int kind = all.size() < 40 && random.nextBoolean() ? 0 : random.nextInt(16);
        history.add(kind + ": " + path + ", " + other + ", " + fresh);
        busy.add(fresh);
        if (kind > 1) {
            busy.add(path);
        }
        if (kind < 9) {
            changeAny(kind, path, other, fresh);
        } else if (Files.isRegularFile(local(path), NOFOLLOW_LINKS)) {
            changeFile(kind, path, other, fresh);
        }
    }

    private void changeAny(int kind, String path, String other, String fresh) throws IOException {
        switch (kind) {
            case 0 -> create(fresh);
            case 1 -> {
                // Files with equal attributes arrive from outside, as the shards of an archive do.
                if (!isAtOrBelow(fresh, MOUNT_POINT)) {
                    Path outside = Files.createDirectory(directory.resolve("outside"));
                    for (String name : List.of("f", "g")) {
                        Files.setLastModifiedTime(Files.writeString(outside.resolve(name), name),
                                FileTime.fromMillis(0));
                    }
                    Files.move(outside, local(fresh));
                }
            }
            case 2, 3 -> move(path, fresh);
            case 4 -> {
                Files.createDirectory(local(fresh));
                move(path, fresh + "/done");
                if (!Files.isSymbolicLink(local(fresh + "/done"))) {
                    Files.setPosixFilePermissions(local(fresh + "/done"), PosixFilePermissions.fromString("rwxr-x---"));
                }
            }
            case 5, 6 -> {
                if (other != null && !hasHardLinks(path) && !hasHardLinks(other)) {
                    busy.add(other);
                    exchange(local(path), local(other));
                    relabel(path, "/");
                    relabel(other, path);
                    relabel("/", other);
                }
            }
            case 7 -> {
                if (!hasHardLinks(path)) {
                    move(path, fresh);
                    create(path);
                }
            }
            default -> {
                TreeChurn.delete(local(path));
                labels.keySet().removeIf(each -> isAtOrBelow(each, path));
            }
        }
    }

    /** Another file at one name of a hard-linked file looks like a save, even if that name was moved. */
    private boolean hasHardLinks(String path) throws IOException {
        try (Stream<Path> walk = Files.walk(local(path))) {
            for (Path each : walk.filter(file -> Files.isRegularFile(file, NOFOLLOW_LINKS)).toList()) {
                if (!Files.getAttribute(each, "unix:nlink").equals(1) || isLinkedInIndex(each)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isLinkedInIndex(Path file) {
        return linked.contains(tree.top.relativize(file).toString());
    }

    private void changeFile(int kind, String path, String other, String fresh) throws IOException {
        Path file = local(path);
        if (kind == 9 || kind == 11 || kind == 14) {
            written.add(path);
        }
        switch (kind) {
            case 9 -> Files.write(file, new byte[random.nextInt(20_000)], StandardOpenOption.APPEND);
            case 10 -> {
                try (var in = Files.newInputStream(file)) {
                    var _ = in.read();
                }
            }
            case 11 -> {
                Files.createLink(local(fresh), file);
                Files.write(local(fresh), new byte[1], StandardOpenOption.APPEND);
                if (labels.containsKey(path)) {
                    labels.put(fresh, labels.get(path));
                }
            }
            case 12, 13 -> {
                if (isPlainFile(path) && !isLinkedInIndex(file)) {
                    Path backup = Files.move(file, local(path + "~"));
                    Files.writeString(file, "saved");
                    Files.delete(backup);
                }
            }
            case 14 -> Files.move(Files.writeString(local(fresh), "saved"), file, StandardCopyOption.ATOMIC_MOVE);
            default -> {
                if (other != null && isPlainFile(path) && isPlainFile(other) && !isLinkedInIndex(file)) {
                    busy.add(other);
                    move(path, other);
                }
            }
        }
    }

    private void create(String path) throws IOException {
        switch (random.nextInt(6)) {
            case 0 -> Files.createDirectory(local(path));
            case 1 -> Files.createSymbolicLink(local(path), Path.of("nowhere" + names++));
            case 2 -> {
                try (RandomAccessFile sparse = new RandomAccessFile(local(path).toFile(), "rw")) {
                    sparse.seek(random.nextInt(1 << 24));
                    sparse.write(1);
                }
            }
            default -> Files.setAttribute(Files.write(local(path), new byte[1 + random.nextInt(9_000)]),
                    "lastAccessTime", FileTime.from(Instant.now().minus(Duration.ofDays(400))));
        }
    }

    private void move(String from, String to) throws IOException {
        Files.move(local(from), local(to), StandardCopyOption.ATOMIC_MOVE);
        relabel(from, to);
    }

    private void relabel(String from, String to) {
        for (String path : List.copyOf(labels.keySet())) {
            if (isAtOrBelow(path, from)) {
                labels.put(to + path.substring(from.length()), labels.remove(path));
            }
        }
    }

    @SuppressWarnings("restricted") // Java has no call that exchanges two names.
    static void exchange(Path a, Path b) {
        Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            assertEquals(0,
                    (int) linker.downcallHandle(linker.defaultLookup().findOrThrow("renameat2"),
                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT))
                            .invokeExact(AT_FDCWD, arena.allocateFrom(a.toString()), AT_FDCWD,
                                    arena.allocateFrom(b.toString()), RENAME_EXCHANGE));
        } catch (Throwable e) {
            throw new AssertionError("cannot exchange " + a + " and " + b, e);
        }
    }

    private static String nameOr(String name, int id) {
        return name.isEmpty() ? Integer.toUnsignedString(id) : name;
    }

    private void compareWithFind() {
        List<String> stored = new ArrayList<>();
        linked.clear();
        tree.items().forEach((path, item) -> {
            Attributes a = item.entry().attributes();
            if (a.type() == FileType.FILE && a.linkCount() > 1) {
                linked.add(path);
            }
            stored.add(String.format("%s %s %o %d %s %s %s %d.%09d0", path,
                    a.isDirectory() ? "d" : a.type() == FileType.FILE ? "f" : "l", a.mode(), a.size(),
                    Long.toUnsignedString(a.facts().inode()), nameOr(a.facts().ownerName(), a.uid()),
                    nameOr(a.facts().groupName(), a.gid()), a.mtimeNs() / 1_000_000_000, a.mtimeNs() % 1_000_000_000));
        });
        stored.removeIf(line -> line.contains(".tmp"));
        assertSame(tree.shell("find . -mindepth 1 -name '*.tmp*' -prune -o -printf '%P %y %m %s %i %u %g %T@\\n'")
                .lines().toList(), stored);
        assertSame(labels.entrySet().stream().map(Object::toString).toList(),
                tree.labels().entrySet().stream().map(Object::toString).toList());
    }

    private void assertSame(List<String> expected, List<String> stored) {
        assertEquals(expected.stream().filter(line -> !stored.contains(line)).sorted().toList(),
                stored.stream().filter(line -> !expected.contains(line)).sorted().toList(),
                () -> String.join("\n", history));
    }

    private void compareUsageAndAccessTimes() {
        tree.shell("find . ! -type l -exec sync {} +");
        tree.catchUp(true);
        DiskUsage usage = tree.namespace.du(MOUNT, ROOT, 0);
        assertEquals(tree.shell("du -sB1 . | cut -f1; du -s --inodes . | cut -f1"),
                usage.allocatedBytes() + "\n" + (usage.files() + usage.directories()) + "\n");
        tree.shell("find . -mindepth 1 -printf '%As %P\\n'").lines().map(line -> line.split(" ", 2)).forEach(file -> {
            long stored = TimeUnit.NANOSECONDS.toSeconds(tree.stat(file[1]).atimeNs());
            assertTrue(Math.abs(Long.parseLong(file[0]) - stored) <= TimeUnit.DAYS.toSeconds(1), file[1]);
        });
    }
}
