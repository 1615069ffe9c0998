package io.nokv.server.versioning;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does random edits, switches, merges, reverts, cherry-picks, rebases and clones in two Git repositories. One tracks a
 * folder, and the other stores the same files in Git itself. After each pull the two trees must be equal, unless a
 * conflict was reported. {@code -Dnokv.seconds=N} continues with further seeds.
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
        }
        System.out.println(counts);

    }

    private static final class Model {
        private static final List<String> BRANCHES = List.of("main", "left", "right");
        private static final String DATA = "data";
        private static final List<Integer> START = List.of(0, 20, 0, 21);

        private final GitTeam team;
        private final Path top;
        private final SplittableRandom random;
        private final Map<String, Integer> counts;
        /** The tags of the commits with edits, which both repositories have. */
        private final List<String> tags = new ArrayList<>();
        private UserShell tracked;
        private Path plain;
        private int serial;

        Model(GitTeam team, Path top, SplittableRandom random, Map<String, Integer> counts) throws IOException {
            this.team = team;
            this.top = top;
            this.random = random;
            this.counts = counts;
            tracked = team.newRepository("first");
            plain = Files.createDirectory(top.resolve("plain"));
        }

        void run() throws IOException {
            Git.run(plain, "init -q -b main");
            for (int i = 0; i < 8; i++) {
                write(freePath(), text());
            }
            tracked.ok("track data");
            both("add -A; commit -q -m first; branch left; branch right");
            for (int step = 0; step < Tier.size(20, 80); step++) {
                // Every run starts with two branches that differ, and so has a merge of versions.
                counts.merge(step(step < START.size() ? START.get(step) : random.nextInt(20)), 1, Integer::sum);
                assertEquals(files(plain), files(tracked.directory()));
                assertEquals("", Git.run(tracked.directory(), "status --porcelain"));
            }
            prune();
            for (String tag : tags) {
                both("checkout -q " + tag);
                pull();
            }
        }

        private String step(int kind) throws IOException {
            return switch (kind) {
                case 0, 1, 2, 3, 4, 5 -> {
                    for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                        edit();
                    }
                    commit();
                    yield "commit";
                }
                case 6, 7, 8, 9, 10, 20 -> {
                    both("checkout -q " + (kind == 20 ? "left" : pick(BRANCHES)));
                    pull();
                    yield "switch";
                }
                case 11 -> switchWithChanges();
                case 12, 13, 14, 21 ->
                    combine("merge", "merge -q --no-ff --no-commit " + (kind == 21 ? "main" : pick(BRANCHES)));
                case 15 -> combine("revert", "revert --no-commit " + pick(tags));
                case 16 -> combine("cherry-pick", "cherry-pick --no-commit " + pick(tags));
                case 17 -> combine("rebase", "rebase -q --reapply-cherry-picks --empty=keep " + pick(BRANCHES));
                case 18 -> cloneBoth();
                default -> prune();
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

        private void commit() throws IOException {
            Map<String, String> before = files(tracked.directory());
            CapturedRun push = tracked.run("push");
            if (push.code() != 0) {
                assertContains("has none of the files", push.err());
                tracked.ok("push --replace");
            }
            assertEquals(before, files(tracked.directory()));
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

        /** Runs a command that merges trees, and undoes it in both repositories if either reports a conflict. */
        private String combine(String name, String command) throws IOException {
            both("tag -f before");
            team.driverErrors.clear();
            boolean isTrackedClean = Git.succeeds(tracked.directory(), command);
            boolean isPlainClean = Git.succeeds(plain, "-c merge.directoryRenames=false " + command);
            team.driverErrors.forEach(error -> assertContains("conflict", error));
            assertTrue(isTrackedClean || !team.driverErrors.isEmpty(), command);
            if (isTrackedClean && isPlainClean) {
                both("commit -q --allow-empty -m " + name + serial++);
            } else {
                for (Path repository : List.of(tracked.directory(), plain)) {
                    Git.succeeds(repository, "rebase --abort");
                }
                both("reset -q --hard before");
            }
            pull();
            return name + (isTrackedClean ? "" : ", conflict") + (isPlainClean ? "" : ", conflict in Git");
        }

        /** Continues in fresh clones. A CI cache may restore the data of another commit there. */
        private String cloneBoth() throws IOException {
            Path old = tracked.file(DATA);
            tracked = team.cloneOf(tracked, "clone" + serial);
            Git.run(top, "clone -q " + plain + " plain" + serial);
            plain = top.resolve("plain" + serial++);
            both("fetch -q --update-head-ok origin +refs/heads/*:refs/heads/*; checkout -q " + pick(BRANCHES));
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
