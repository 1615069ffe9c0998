package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does random edits, switches, merges, reverts, cherry-picks, rebases and clones in two Git repositories. One tracks a
 * folder, and the other stores the same files in Git itself. After each pull the two trees must be equal, and only the
 * documented conflicts may be added to Git's. Versions also come from SQL and Python, have attributes, and get lost in
 * restores. A reader of the dataset's path sees only the pushes of main, and a stray writer stops no others. {@code -Dnokv.seconds=N} continues with further seeds.
 */
@Tag(Tier.SYSTEM)
class GitModelTest {
    @Test
    void aTrackedFolderFollowsGit(@TempDir Path directory) throws Exception {
        long first = RunSeed.get();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = first; seed - first < Tier.size(1, 5) || System.nanoTime() < end; seed++) {
            Path top = Files.createDirectory(directory.resolve("run"));
            try (GitTeam team = new GitTeam(top)) {
                new Model(team, top, new SplittableRandom(seed), counts).run();
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("replay: ./nokv test GitModelTest --seed " + seed + ": " + e, e);
            }
            Folders.delete(top);
            counts.merge("seeds", 1, Integer::sum);
        }
        System.out.println("seeds from " + first + ": " + counts);
    }

    /** The files of a label, and the names of their extended attributes. Each name is set only once in a run. */
    private record Version(Map<String, String> files, Map<String, Set<String>> attributes) {
        /** Returns the description of a file without its executable bit. */
        static String bytes(@Nullable String text) {
            return text == null ? "" : text.replace("*", "");
        }

        List<String> pathsOf(String text) {
            return files.keySet().stream().filter(path -> bytes(files.get(path)).equals(bytes(text))).toList();
        }

        boolean hasBytes(String text) {
            return !pathsOf(text).isEmpty();
        }

        boolean isUnique(String path) {
            return pathsOf(files.getOrDefault(path, "")).size() == 1;
        }

        Set<String> attributesOf(String path) {
            return attributes.getOrDefault(path, Set.of());
        }

        Set<String> allAttributes() {
            return attributes.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        }
    }

    /** A client that publishes a child without one file, and with a new attribute on another. It updates the pointer and the folder. */
    private interface Publisher {
        void publish(String parent, String label, String removed, String marked, String attribute)
                throws IOException, InterruptedException;
    }

    private static final class Model {
        private static final List<String> BRANCHES = List.of("main", "left", "right");
        private static final String DATA = "data";
        private static final List<Integer> START = List.of(0, 30, 27, 20, 23, 31, 26, 28);

        private final GitTeam team;
        private final Path top;
        private final SplittableRandom random;
        private final Map<String, Integer> counts;
        /** The tags of the commits with edits, which both repositories have. */
        private final List<String> tags = new ArrayList<>();
        private UserShell tracked;
        private Path plain;
        /** The files that a reader of the dataset's path must see. */
        private Map<String, String> shown = Map.of();
        private final List<String> steps = new ArrayList<>();
        private int serial;

        Model(GitTeam team, Path top, SplittableRandom random, Map<String, Integer> counts) throws IOException {
            this.team = team;
            this.top = top;
            this.random = random;
            this.counts = counts;
            tracked = team.newRepository("first");
            plain = Files.createDirectory(top.resolve("plain"));
        }

        void run() throws IOException, InterruptedException {
            Git.run(plain, "init -q -b main");
            for (int i = 0; i < 8; i++) {
                write(freePath(), text());
            }
            tracked.ok("track data");
            both("add -A; commit -q -m first; branch left; branch right");
            shown = files(plain);
            for (int step = 0; step < Tier.size(20, 80); step++) {
                // Every run starts with two branches that differ, and so has each kind of publication and a merge.
                steps.add(step(step < START.size() ? START.get(step) : random.nextInt(30)));
                counts.merge(steps.getLast(), 1, Integer::sum);
                Folders.delete(team.admin.file("reader"));
                team.admin.ok("pull /datasets/data reader");
                assertEquals(shown, Folders.read(team.admin.file("reader")),
                        () -> "after " + steps + "\n" + tracked.ok("log").out());
                assertEquals(files(plain), files(tracked.directory()));
                assertEquals("", Git.run(tracked.directory(), "status --porcelain"));
            }
            prune();
            for (String tag : tags) {
                both("checkout -q " + tag);
                pull();
            }
        }

        private String step(int kind) throws IOException, InterruptedException {
            return switch (kind) {
                case 0, 1, 2, 3, 4, 5 -> {
                    for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                        edit();
                    }
                    commit();
                    yield "commit";
                }
                case 6, 7, 8, 9, 10, 30 -> {
                    both("checkout -q " + (kind == 30 ? "left" : pick(BRANCHES)));
                    pull();
                    yield "switch";
                }
                case 11 -> switchWithChanges();
                case 12, 13, 14, 31 -> {
                    String branch = kind == 31 ? "main" : pick(BRANCHES);
                    List<String> bases = Git.run(tracked.directory(), "merge-base --all HEAD " + branch).lines()
                            .toList();
                    yield combine("merge", "merge -q --no-ff --no-commit " + branch,
                            bases.size() == 1 ? bases.getFirst() : null, branch);
                }
                case 15 -> {
                    String tag = pick(tags);
                    yield combine("revert", "revert --no-commit " + tag, tag, tag + "^");
                }
                case 16 -> {
                    String tag = pick(tags);
                    yield combine("cherry-pick", "cherry-pick --no-commit " + tag, tag + "^", tag);
                }
                case 17 ->
                    combine("rebase", "rebase -q --reapply-cherry-picks --empty=keep " + pick(BRANCHES), null, "");
                case 18 -> cloneBoth();
                case 19 -> prune();
                case 20, 21, 22 -> publishBySql();
                case 23, 24, 25 -> publishByPython();
                case 27 -> commitBesideStrayFile();
                case 28, 29 -> commitByPython();
                default -> restore();
            };
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        private void both(String commands) throws IOException {
            Git.run(tracked.directory(), commands);
            Git.run(plain, commands);
        }

        private List<Path> folders() {
            return List.of(tracked.file(DATA), plain.resolve(DATA));
        }

        private static Map<String, String> files(Path repository) throws IOException {
            return Folders.read(Files.createDirectories(repository.resolve(DATA)));
        }

        /** Returns new bytes, which Git finds similar to no others. */
        private String text() {
            byte[] bytes = new byte[random.nextBoolean() ? 20 : 1_000];
            random.nextBytes(bytes);
            return HexFormat.of().formatHex(bytes);
        }

        /** Returns a random path, after deleting what was in its way. The name x can be a file or a directory. */
        private String freePath() throws IOException {
            String path = pick(List.of("", "", "a/", "a/", "a/b/", "c d/", "x/"))
                    + (random.nextInt(12) == 0 ? "x" : "f" + random.nextInt(12));
            for (Path folder : folders()) {
                if (path.startsWith("x/") && !Files.isDirectory(folder.resolve("x"))) {
                    Files.deleteIfExists(folder.resolve("x"));
                }
                Folders.delete(folder.resolve(path));
            }
            return path;
        }

        private void write(String path, String text) throws IOException {
            for (Path folder : folders()) {
                Folders.write(folder, path, text);
            }
        }

        private void edit() throws IOException {
            int kind = random.nextInt(8);
            String free = kind < 4 ? freePath() : "";
            List<String> existing = List.copyOf(files(plain).keySet());
            if (kind < 2 || existing.isEmpty()) {
                write(freePath(), text());
                return;
            }
            String old = pick(existing);
            String text = text();
            for (Path folder : folders()) {
                Path file = folder.resolve(old);
                switch (kind) {
                    case 2 -> Folders.move(folder, old, free);
                    case 3 -> Folders.write(folder, free, Files.readString(file));
                    case 4 -> Files.delete(file);
                    case 5 -> assertTrue(file.toFile().setExecutable(!Files.isExecutable(file), false));
                    default -> Files.writeString(file, text);
                }
            }
        }

        private boolean isOnMain() throws IOException {
            return Git.run(plain, "branch --show-current").strip().equals("main");
        }

        /** Notes that the path shows the checked-out files, if the user has pushed them on main. */
        private void advance() throws IOException {
            shown = isOnMain() ? files(plain) : shown;
        }

        private String commitBesideStrayFile() throws IOException {
            write("new" + serial++, text());
            tracked.sql("INSERT INTO files (path) VALUES ('/datasets/data/stray')");
            if (isOnMain()) {
                tracked.fails(1, "no label holds: data/stray", "push");
            } else {
                commit();
            }
            tracked.sql("DELETE FROM files WHERE path = '/datasets/data/stray'");
            if (isOnMain()) {
                commit();
            }
            return "stray writer";
        }

        /** Publishes the tracked folder with Python, and takes a local change through its downloads of two branches. */
        private String commitByPython() throws IOException, InterruptedException {
            write("new" + serial++, text());
            String download = "nokv.Version.of_pointer('data.nokv').download('data')\n";
            both("checkout -q " + pick(BRANCHES));
            GitTeam.python(tracked,
                    download + "nokv.Version.of_pointer('data.nokv').publish('data', pointer='data.nokv')");
            advance();
            tag();
            assertEquals("none", tracked.status("local"));
            return "Python, tracked folder";
        }

        private void commit() throws IOException {
            // A push without changes would show a version that this model does not predict.
            if (files(tracked.directory()).equals(versionAt("HEAD").files)) {
                write("new" + serial++, text());
            }
            Map<String, String> before = files(tracked.directory());
            Version parent = versionAt("HEAD");
            CapturedRun push = tracked.run("push");
            if (push.code() != 0) {
                assertContains("has none of the files", push.err());
                tracked.ok("push --replace");
            }
            assertEquals(before, files(tracked.directory()));
            advance();
            tag();
            Version child = versionAt("HEAD");
            child.files.forEach((path, text) -> {
                if (text.equals(parent.files.get(path)) && parent.isUnique(path) && child.isUnique(path)) {
                    assertEquals(parent.attributes.get(path), child.attributes.get(path), path);
                } else if (!parent.files.containsKey(path) && !parent.hasBytes(text)
                        && parent.files.keySet().stream().allMatch(child.files::containsKey)) {
                    assertEquals(Set.of(), child.attributes.get(path), path);
                }
            });
            assertTrue(parent.allAttributes().containsAll(child.allAttributes()),
                    "a push has taken attributes from another branch");
        }

        /** Returns the version of a commit. */
        private Version versionAt(String revision) throws IOException {
            String number = team.versionOf(Git.run(tracked.directory(), "show " + revision + ":data.nokv"));
            return new Version(team.filesOf(number), team.attributesOf(number));
        }

        /** Removes one file, and gives another a new attribute, in a draft of this branch's version. */
        private String publishBySql() throws IOException {
            return publishEdits("SQL", (parent, label, removed, marked, attribute) -> {
                // A draft needs the label of a merge.
                tracked.ok("push --no-advance");
                tracked.sql("SELECT * FROM CREATE_DRAFT('/datasets/data', '/" + label + "', '" + parent + "')");
                tracked.sql("DELETE FROM files WHERE path = '/" + label + "/" + removed + "'");
                tracked.sql("UPDATE files SET xattrs = xattrs || '{\"" + attribute + "\": \"1\"}' WHERE path = '/"
                        + label + "/" + marked + "'");
                tracked.sql("BEGIN; SELECT * FROM MERGE_DRAFT('/" + label
                        + "'); SELECT * FROM LABEL_COMMIT('/datasets/data', '" + label + "'); COMMIT");
                tracked.sql("SELECT * FROM DROP_DRAFT('/" + label + "')");
                tracked.ok("pull @" + label);
                shown = files(tracked.directory());
            });
        }

        private String publishByPython() throws IOException {
            boolean isFolder = random.nextBoolean();
            return publishEdits(isFolder ? "Python, folder" : "Python, edits",
                    (_, label, removed, marked, attribute) -> {
                        GitTeam.python(tracked,
                                """
                                        version = nokv.Version.of_pointer("data.nokv")
                                        edits = {"%s": None}
                                        if %s:
                                            (version.download("../python", force=True) / edits.popitem()[0]).unlink()
                                            version = version.publish("../python")
                                        version.publish_edits(edits, xattrs={"%s": {"%s": b"1"}}, label="%s", pointer="data.nokv")
                                        """
                                        .formatted(removed, isFolder ? "True" : "False", marked, attribute, label));
                        tracked.ok("pull");
                        shown = isOnMain() ? files(tracked.directory()) : shown;
                    });
        }

        private String publishEdits(String name, Publisher publisher) throws IOException {
            Version parent = versionAt("HEAD");
            List<String> paths = new ArrayList<>(parent.files.keySet());
            if (paths.size() < 3) {
                write(freePath(), text());
                commit();
                return "commit";
            }
            String removed = paths.remove(random.nextInt(paths.size()));
            String marked = pick(paths);
            String attribute = "user.a" + serial++;
            try {
                publisher.publish(GitTeam.label(Files.readString(tracked.file("data.nokv"))), "v" + serial++, removed,
                        marked, attribute);
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            Files.delete(plain.resolve(DATA).resolve(removed));
            tag();
            parent.attributes.remove(removed);
            Objects.requireNonNull(parent.attributes.get(marked)).add(attribute);
            assertEquals(parent.attributes, versionAt("HEAD").attributes);
            return name;
        }

        /** Loses the version of a new commit, and revives it. */
        private String restore() throws IOException {
            team.loseAfterBackup(() -> {
                write("new" + serial++, text());
                commit();
            });
            tracked.fails(1, "--revive", "pull");
            // The command also publishes a merge of main that no push has published.
            String ofMain = GitTeam.label(Git.run(tracked.directory(), "show main:data.nokv"));
            if (tracked.ok("push --revive").err().contains("revived /datasets/data@" + ofMain)) {
                shown = versionAt("main").files;
            }
            pull();
            return "restore";
        }

        private void tag() throws IOException {
            tags.add("c" + serial++);
            both("add -A; commit -q --allow-empty -m " + tags.getLast() + "; tag " + tags.getLast());
        }

        private void pull() throws IOException {
            assertFalse(tracked.ok("pull").out().contains("local changes"));
            assertEquals(files(plain), files(tracked.directory()));
        }

        /** Takes a new file along to another branch. */
        private String switchWithChanges() throws IOException {
            write("new" + serial++, text());
            both("checkout -q " + pick(BRANCHES));
            tracked.ok("pull");
            commit();
            return "switch with changes";
        }

        /**
         * Runs a command that merges trees, and undoes it in both repositories if either reports a conflict.
         *
         * @param base the commit from which it takes the changes up to {@code theirs}; null if there are several
         */
        private String combine(String name, String command, @Nullable String base, String theirs) throws IOException {
            List<Version> sides = base == null
                    ? List.of()
                    : List.of(versionAt(base), versionAt("HEAD"), versionAt(theirs));
            both("tag -f before");
            team.driverErrors.clear();
            boolean isTrackedClean = Git.succeeds(tracked.directory(), command);
            if (isTrackedClean && name.equals("merge") && base != null) {
                repeatByPython(command);
            }
            boolean isPlainClean = Git.succeeds(plain, "-c merge.directoryRenames=false " + command);
            team.driverErrors.forEach(error -> assertContains("conflict", error));
            assertTrue(isTrackedClean || !team.driverErrors.isEmpty(), command);
            if (isTrackedClean && isPlainClean) {
                both("commit -q --allow-empty -m " + name + serial++);
                if (!sides.isEmpty()) {
                    checkAttributes(sides.get(0), sides.get(1), sides.get(2), versionAt("HEAD"));
                }
            } else {
                if (isPlainClean) {
                    checkConflicts();
                }
                for (Path repository : List.of(tracked.directory(), plain)) {
                    Git.succeeds(repository, "rebase --abort");
                }
                both("reset -q --hard before");
            }
            pull();
            return name + (isTrackedClean ? "" : ", conflict") + (isPlainClean ? "" : ", conflict in Git");
        }

        /** Repeats a merge without the driver. Python must resolve it to the same pointer. */
        private void repeatByPython(String command) throws IOException {
            String merged = Files.readString(tracked.file("data.nokv"));
            Git.run(tracked.directory(), "reset -q --hard before");
            try {
                if (!Git.succeeds(tracked.directory(), "-c merge.nokv.driver=false " + command)) {
                    GitTeam.python(tracked, "nokv.Version.resolve_conflicts()");
                    counts.merge("merge by Python", 1, Integer::sum);
                }
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            assertEquals(merged, Files.readString(tracked.file("data.nokv")));
        }

        /** Follows each file whose bytes are unique through a merge. */
        private void checkAttributes(Version base, Version ours, Version theirs, Version result) {
            result.files.forEach((path, text) -> {
                List<Version> having = Stream.of(base, ours, theirs).filter(side -> side.hasBytes(text)).toList();
                boolean isNew = having.size() == 1
                        && Stream.of(base, ours, theirs).filter(side -> side.files.containsKey(path)).count() == 1;
                if ((having.size() == 3 || isNew) && result.isUnique(path)
                        && having.stream().allMatch(side -> side.pathsOf(text).equals(List.of(path)))) {
                    Set<String> expected = new HashSet<>(ours.attributesOf(path));
                    theirs.attributesOf(path).stream().filter(name -> !base.attributesOf(path).contains(name))
                            .forEach(expected::add);
                    base.attributesOf(path).stream().filter(name -> !theirs.attributesOf(path).contains(name))
                            .forEach(expected::remove);
                    // A file that one side has moved here also has the attributes that the other has set at its old path.
                    assertTrue(
                            isNew
                                    ? result.attributesOf(path).containsAll(expected) || base.files.keySet().stream()
                                            .anyMatch(old -> !result.files.containsKey(old))
                                    : expected.equals(result.attributesOf(path)),
                            () -> path + " has " + result.attributesOf(path) + " instead of " + expected);
                    counts.merge("merged attributes", expected.size(), Integer::sum);
                }
            });
        }

        /** Fails unless the manual has a rule for each conflict of the driver, which Git has not reported. */
        private void checkConflicts() throws IOException {
            List<Map<String, String>> trees = new ArrayList<>();
            for (String pointer : team.failedMerge) {
                trees.add(team.filesOf(team.versionOf(pointer)));
            }
            String error = team.driverErrors.getLast();
            Matcher listed = Pattern.compile("conflict at (.*?); choose").matcher(error);
            assertTrue(listed.find(), error);
            for (String conflict : listed.group(1).split(", ", -1)) {
                String path = conflict.replaceFirst(" \\(moved to .*| and \\d+ more.*", "");
                // Allowed: conflicts-of-moves
                String rule = findRule(path.equals(".") ? "" : path, trees.get(0), trees.subList(1, 3));
                assertFalse(rule.isEmpty(),
                        () -> "Git has no such conflict: " + error + trees.stream().map(Model::shorten).toList());
                counts.merge("conflict by the rule for " + rule, 1, Integer::sum);
            }
        }

        private static String shorten(Map<String, String> files) {
            return "\n" + files.toString().replaceAll("(=\\w{4})\\w+", "$1");
        }

        private static String findRule(String path, Map<String, String> base, List<Map<String, String>> sides) {
            Predicate<String> isBelow = file -> path.isEmpty() || file.startsWith(path + "/");
            List<String> old = base.keySet().stream().filter(isBelow.or(path::equals)).toList();
            for (int i = 0; i < 2; i++) {
                Map<String, String> one = sides.get(i);
                Map<String, String> other = sides.get(1 - i);
                if (old.stream().anyMatch(
                        file -> isMoved(file, base, one) && !Objects.equals(base.get(file), other.get(file)))) {
                    return "a moved file that the other side has changed, moved or removed";
                } else if (one.keySet().stream().noneMatch(isBelow.or(path::equals))
                        && other.keySet().stream().anyMatch(isBelow.and(file -> !base.containsKey(file)))) {
                    return "a new file in a directory that the other side has moved or removed";
                }
            }
            return !old.isEmpty()
                    && sides.stream().allMatch(
                            side -> side.keySet().stream().anyMatch(isBelow.and(file -> !base.containsKey(file))))
                    && old.stream().anyMatch(file -> sides.stream().noneMatch(side -> side.containsKey(file)))
                            ? "a directory that both sides have rewritten"
                            : "";
        }

        /** Returns whether a file has left its path, and a new one has its bytes or its name. */
        private static boolean isMoved(String file, Map<String, String> base, Map<String, String> side) {
            String bytes = Version.bytes(base.get(file));
            return !bytes.equals(Version.bytes(side.get(file))) && side.keySet().stream()
                    .anyMatch(other -> !other.equals(file)
                            && !Version.bytes(side.get(other)).equals(Version.bytes(base.get(other)))
                            && (bytes.equals(Version.bytes(side.get(other)))
                                    || RelativePaths.name(other).equals(RelativePaths.name(file))));
        }

        /** Continues in fresh clones. A CI cache may restore the data of another commit there. */
        private String cloneBoth() throws IOException {
            Path old = tracked.file(DATA);
            tracked = team.cloneOf(tracked, "clone" + serial);
            Git.run(top, "clone -q " + plain + " plain" + serial);
            plain = top.resolve("plain" + serial++);
            both("fetch -q --update-head-ok origin +refs/heads/*:refs/heads/*; remote set-head origin main; checkout -q "
                    + pick(BRANCHES));
            boolean isCached = random.nextBoolean();
            if (isCached) {
                Folders.copy(old, tracked.file(DATA));
            }
            pull();
            return isCached ? "clone with cached data" : "clone";
        }

        private String prune() {
            List<String> labels = tracked.ok("prune").out().lines().skip(1).map(row -> row.split(" +", -1)[1]).toList();
            if (!labels.isEmpty()) {
                tracked.ok("prune --retire " + String.join(" --retire ", labels));
                counts.merge("retired labels", labels.size(), Integer::sum);
            }
            return "prune";
        }
    }
}
