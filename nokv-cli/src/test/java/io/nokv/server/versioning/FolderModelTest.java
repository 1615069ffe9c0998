package io.nokv.server.versioning;

import static io.nokv.server.versioning.FolderDatabase.MOUNT;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.versioning.FolderDatabase.Killed;
import io.nokv.server.versioning.Pull.Policy;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Edits two folders at random, and pushes and pulls them under kills and blob collection. Each label must always give the files that were pushed, and no
 * command may lose an edit or duplicate a moved file. The folders are also copied, cloned and lose their bases, and the database is replaced by an older copy.
 * {@code -Dnokv.seconds=N} continues with further seeds.
 */
class FolderModelTest {
    private interface GitRunner {
        String run(Path directory, String commands) throws IOException;
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void labelsKeepTheirBytesAndNoEditIsLost(@TempDir Path directory) throws IOException {
        run(directory, null);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void alsoWithClonesAndCheckouts(@TempDir Path directory) throws IOException {
        run(directory, Git::run);
    }

    private static void run(Path directory, GitRunner git) throws IOException {
        long first = RunSeed.get();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = first; seed - first < Tier.size(1, 10) || System.nanoTime() < end; seed++) {
            Path top = Files.createDirectory(directory.resolve("run"));
            try (FolderDatabase database = new FolderDatabase(top)) {
                new Model(database, top, new SplittableRandom(seed), counts, git).run();
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("replay: ./nokv test FolderModelTest --seed " + seed + ": " + e, e);
            }
            Folders.delete(top);
        }
        System.out.println(counts);
    }

    private static final class Folder {
        Path path;
        /** Whether the commands may have dropped entries of the base. */
        boolean isUnproven;
        boolean isNewerThanBackup;
        final List<String> commits = new ArrayList<>();
        Map<String, String> base = Map.of();
        /** The paths with edits that are not published. */
        Set<String> edited = new TreeSet<>();
        /** The edited paths that an interrupted pull may have found equal, and so may count as pulled. */
        final Set<String> matched = new TreeSet<>();
        boolean isHalfPulled;

        Folder(Path path) throws IOException {
            this.path = Files.createDirectories(path.resolve("data"));
        }
    }

    private static final class Model {
        private final FolderDatabase database;
        private final Path top;
        private final SplittableRandom random;
        private final Map<String, Integer> counts;
        private final SequencedMap<String, Map<String, String>> labels = new LinkedHashMap<>();
        private final GitRunner git;
        private Map<String, Map<String, String>> backedUpLabels;
        private int serial;

        Model(FolderDatabase database, Path top, SplittableRandom random, Map<String, Integer> counts, GitRunner git) {
            this.git = git;
            this.database = database;
            this.top = top;
            this.random = random;
            this.counts = counts;
        }

        void run() throws IOException {
            List<Folder> folders = List.of(new Folder(top.resolve("a")), new Folder(top.resolve("b")));
            assertTrue(push(folders.getFirst()));
            for (int step = 0; step < 100; step++) {
                Folder folder = pick(folders);
                for (int edits = random.nextInt(4); edits > 0; edits--) {
                    edit(folder);
                }
                if (folder.isHalfPulled || random.nextInt(3) == 0) {
                    maybeKill(List.of("downloading", "updating"), 8);
                    pull(folder, random.nextInt(5) == 0 ? pick(labels.keySet()) : latest(),
                            pick(List.of(Policy.FAIL, Policy.LOCAL_WINS, Policy.LOCAL_WINS)));
                }
                if (!folder.isHalfPulled && random.nextBoolean()) {
                    maybeKill(List.of("", "preparing", "uploading", "publishing"), 16);
                    push(folder);
                }
                if (random.nextInt(6) == 0) {
                    collect();
                }
                if (random.nextInt(5) == 0 && folders.stream().noneMatch(one -> one.isHalfPulled)) {
                    counts.merge(disturb(folder, folders), 1, Integer::sum);
                }
            }
            for (Folder folder : folders) {
                pull(folder, latest(), Policy.LOCAL_WINS);
                assertTrue(push(folder));
            }
            assertEquals(List.of(), database.namespace.drafts().list(MOUNT));
            collect();
            for (String label : labels.keySet()) {
                verify(label);
            }
        }

        private String disturb(Folder folder, List<Folder> folders) throws IOException {
            Path repository = folder.path.getParent();
            Path other = top.resolve("copy" + serial++);
            return switch (random.nextInt(folder.commits.isEmpty() ? 4 : 7)) {
                case 0 -> {
                    Folders.copy(repository, other);
                    folder.path = other.resolve("data");
                    folder.isUnproven = true;
                    yield "copy";
                }
                case 1 -> {
                    folder.path = Files.move(repository, other).resolve("data");
                    yield "move";
                }
                case 2 -> {
                    for (Path state : Folders.states(folder.path)) {
                        Files.delete(state);
                    }
                    folder.base = Map.of();
                    folder.isUnproven = true;
                    yield "lost base";
                }
                case 3 -> backUpOrRestore(folders);
                case 4 -> {
                    git.run(top, "clone -q " + repository + " " + other);
                    folder.path = other.resolve("data");
                    folder.base = Map.of();
                    folder.isUnproven = true;
                    if (random.nextBoolean()) {
                        push(folder);
                    }
                    String label = pullRecorded(folder);
                    assertEquals(labels.get(label), read(folder.path));
                    yield "clone";
                }
                default -> {
                    git.run(folder.path, "checkout -q " + pick(folder.commits) + " -- " + FolderTarget.FILE);
                    pullRecorded(folder);
                    yield "checkout";
                }
            };
        }

        private String backUpOrRestore(List<Folder> folders) throws IOException {
            if (backedUpLabels == null) {
                database.backUp();
                backedUpLabels = new LinkedHashMap<>(labels);
                folders.forEach(folder -> folder.isNewerThanBackup = false);
                return "backup";
            }
            database.restore();
            labels.clear();
            labels.putAll(backedUpLabels);
            backedUpLabels = null;
            for (Folder folder : folders) {
                folder.base = folder.isNewerThanBackup ? Map.of() : folder.base;
                folder.isUnproven = true;
            }
            return "restore";
        }

        /** Pulls the recorded version, or the latest one if that is gone, and returns its label. */
        private String pullRecorded(Folder folder) throws IOException {
            FolderTarget target = FolderTarget.read(folder.path);
            Dataset dataset = new Dataset(database.contents, FolderDatabase.PATH);
            if (labels.containsKey(target.label())) {
                assertEquals(target.version(), target.resolve(dataset).version());
            } else {
                assertThrows(IOException.class, () -> target.resolve(dataset));
            }
            String label = labels.containsKey(target.label()) ? target.label() : latest();
            pull(folder, label, Policy.FAIL);
            return label;
        }

        /** Records a new base. A commit includes the state, as one does that precedes the first command in a repository. */
        private void reach(Folder folder, String label) throws IOException {
            folder.base = labels.get(label);
            folder.isNewerThanBackup = true;
            new FolderTarget("data data", MOUNT, FolderDatabase.PATH.toString(), label,
                    database.namespace.resolveVersion(MOUNT, label, FolderDatabase.PATH).version(), null)
                    .write(folder.path);
            if (git != null && random.nextBoolean()) {
                folder.commits.add(git
                        .run(folder.path.getParent(), "init -q; add -f data/" + FolderTarget.FILE + " data/"
                                + FolderState.PREFIX + "-*; commit -q --allow-empty -m " + label + "; rev-parse HEAD")
                        .strip());
            }
        }

        /** Returns the number of files with a text. Every write has a new one. */
        private static long count(Map<String, String> files, String text) {
            return files.values().stream().filter(other -> other.replace("*", "").equals(text.replace("*", "")))
                    .count();
        }

        private <T> T pick(Collection<T> values) {
            return List.copyOf(values).get(random.nextInt(values.size()));
        }

        private String latest() {
            return labels.lastEntry().getKey();
        }

        private void maybeKill(List<String> phases, int steps) {
            if (random.nextInt(5) < 2) {
                database.killIn(pick(phases), random.nextInt(steps));
            }
        }

        private static Set<String> differing(Map<String, String> a, Map<String, String> b) {
            return Stream.concat(a.keySet().stream(), b.keySet().stream())
                    .filter(path -> !Objects.equals(a.get(path), b.get(path)))
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        private void edit(Folder folder) throws IOException {
            String text = random.nextInt(3) == 0 ? "t" + serial++ : large(serial++);
            List<String> files = read(folder.path).keySet().stream()
                    .filter(path -> !Files.isSymbolicLink(folder.path.resolve(path))).toList();
            if (folder.isHalfPulled) {
                // Undoing a step of an interrupted pull looks as if the pull had not reached it, so only new bytes are written here.
                if (!files.isEmpty()) {
                    String path = pick(files);
                    write(folder.path, path, text);
                    folder.edited.add(path);
                }
                return;
            }
            Path old = files.isEmpty() ? null : folder.path.resolve(pick(files));
            switch (random.nextInt(old == null ? 6 : 11)) {
                case 0 -> free(folder);
                case 1 -> Files.createSymbolicLink(free(folder), Path.of("../" + serial));
                case 6 -> Files.writeString(old, text);
                case 7 -> assertTrue(old.toFile().setExecutable(!Files.isExecutable(old), false));
                case 8 -> Files.move(Files.copy(old, top.resolve("moving")), free(folder));
                case 9, 10 -> Files.move(
                        Files.move(random.nextBoolean() || old.getParent().equals(folder.path) ? old : old.getParent(),
                                top.resolve("moving")),
                        free(folder));
                default -> Files.writeString(free(folder), text);
            }
        }

        /** Returns a random path, after deleting what was in its way. */
        private Path free(Folder folder) throws IOException {
            List<String> names = List.of("a", "a.b", "A", "c d");
            Path at = folder.path.resolve(pick(names));
            for (int depth = pick(List.of(0, 1, 1, 1, 2, 2)); depth > 0; depth--) {
                if (!Files.isDirectory(at, LinkOption.NOFOLLOW_LINKS)) {
                    Files.deleteIfExists(at);
                    Files.createDirectory(at);
                }
                at = at.resolve(pick(names));
            }
            Folders.delete(at);
            return at;
        }

        private boolean push(Folder folder) throws IOException {
            Map<String, String> files = read(folder.path);
            String label = "v" + serial++;
            String outcome;
            try {
                boolean isAccepted = database.push(folder.path, label).conflicts().isEmpty();
                assertEquals(isAccepted, database.labels().contains(label));
                outcome = "push";
            } catch (Killed _) {
                outcome = "killed push";
            }
            assertEquals(files, read(folder.path));
            boolean isPublished = database.labels().contains(label);
            counts.merge(outcome + (isPublished ? ", published" : ", not published"), 1, Integer::sum);
            if (isPublished) {
                Map<String, String> before = labels.isEmpty() ? Map.of() : labels.get(latest());
                differing(before, files).forEach(path -> assertEquals(folder.base.get(path), before.get(path),
                        "the push undid a change of " + path));
                labels.put(label, files);
                reach(folder, label);
                folder.isUnproven &= outcome.startsWith("killed");
            }
            database.pull(top.resolve("mirror"), null, Policy.MIRROR);
            assertEquals(labels.get(latest()), read(top.resolve("mirror")));
            return isPublished;
        }

        private void pull(Folder folder, String label, Policy policy) throws IOException {
            Map<String, String> before = read(folder.path);
            Map<String, String> wanted = labels.get(label);
            if (!folder.isHalfPulled) {
                folder.edited = differing(before, folder.base);
                folder.matched.clear();
            }
            Report report = null;
            try {
                report = database.pull(folder.path, label, policy);
            } catch (Killed _) {
                folder.isHalfPulled = true;
            }
            counts.merge(report == null ? "killed pull" : report.conflicts().isEmpty() ? "pull" : "rejected pull", 1,
                    Integer::sum);
            Map<String, String> after = read(folder.path);
            for (String path : differing(before, after)) {
                assertTrue(
                        !folder.edited.contains(path) || folder.matched.contains(path)
                                || (folder.isUnproven && !before.containsKey(path)),
                        "the pull lost the edit of " + path);
                assertTrue(after.get(path) == null || after.get(path).equals(wanted.get(path)), path);
            }
            if (report == null) {
                folder.edited.stream().filter(path -> Objects.equals(after.get(path), wanted.get(path)))
                        .forEach(folder.matched::add);
            } else if (report.conflicts().isEmpty()) {
                for (String path : policy == Policy.FAIL ? differing(after, wanted) : Set.<String>of()) {
                    assertTrue(folder.edited.contains(path) || (folder.isUnproven && !wanted.containsKey(path)),
                            "the pull left out " + path);
                }
                for (String text : policy == Policy.FAIL && !folder.isHalfPulled
                        ? before.values()
                        : List.<String>of()) {
                    if (!text.startsWith("->") && count(before, text) == 1 && count(wanted, text) == 1
                            && (count(folder.base, text) == 1 || (folder.isUnproven && folder.base.isEmpty()))) {
                        assertEquals(1, count(after, text),
                                text + " in " + List.of(folder.base, before, wanted, after));
                    }
                }
                reach(folder, label);
                folder.isUnproven = false;
                folder.isHalfPulled = false;
            } else {
                assertEquals(before, after);
            }
        }

        private void collect() throws IOException {
            String retired = pick(labels.keySet());
            if (!retired.equals(latest())) {
                SnapshotInfo snapshot = database.namespace.resolveVersion(MOUNT, retired, FolderDatabase.PATH)
                        .snapshot();
                database.namespace.retireSnapshot(MOUNT, snapshot.rootInode(), snapshot.readVersion(), true);
                labels.remove(retired);
            }
            counts.merge("collected blobs", database.collect(), Integer::sum);
            verify(pick(labels.keySet()));
        }

        private void verify(String label) throws IOException {
            database.pull(top.resolve("check"), label, Policy.FAIL);
            assertEquals(labels.get(label), read(top.resolve("check")), label);
            Folders.delete(top.resolve("check"));
        }
    }
}
