package io.nokv.server.versioning;

import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.UserShell;
import io.nokv.server.project.PrivateFiles;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes that pushes and pulls of a tracked folder move: each at most once. */
@Tag(Tier.SYSTEM)
class TransferredBytesTest {
    private GitTeam team;
    private UserShell repo;
    private Path data;

    @BeforeEach
    void createRepository(@TempDir Path top) throws IOException, InterruptedException {
        team = new GitTeam(top);
        repo = team.newRepository("ada");
        data = repo.file("data");
    }

    @AfterEach
    void stop() throws IOException {
        team.close();
    }

    private String git(String commands) throws IOException {
        return Git.run(repo.directory(), commands);
    }

    /** Writes a file, and commits the new version with a tag of its label. */
    private void commit(String label, String file, String text) throws IOException {
        write(data, file, text);
        repo.ok((Files.exists(repo.file("data.nokv")) ? "push" : "track data") + " --label " + label);
        git("add -A; commit -q -m " + label + "; tag " + label);
    }

    private static final int MIB = 1 << 20;
    private static final Pattern BYTES = Pattern.compile("(\\d+) bytes transferred");

    private static long moved(UserShell shell, String command) {
        return Long.parseLong(BYTES.matcher(shell.ok(command).out()).results().findFirst().orElseThrow().group(1));
    }

    private long storedBytes() throws IOException {
        return Folders.blobs(team.admin.file("nokv-data-blobs")).stream().mapToLong(blob -> blob.toFile().length())
                .sum();
    }

    /** Allows for the checksums in the blobs. */
    private static void assertStored(long expected, long stored) {
        assertTrue(stored >= expected && stored < expected + 1_000, stored + " bytes instead of " + expected);
    }

    private static List<Path> entries(Path cache) throws IOException {
        try (Stream<Path> files = Files.list(cache.resolve("nokv-cache"))) {
            return files.filter(file -> !file.getFileName().toString().startsWith(".")).toList();
        }
    }

    @Test
    void switchesReadTheCacheUnlessItIsDamaged() throws IOException {
        write(data, "removed", large("removed"));
        commit("v1", "a", large("one"));
        Map<String, String> first = read(data);
        Files.delete(data.resolve("removed"));
        commit("v2", "a", large("two"));
        assertEquals(10_000, moved(repo, "pull @v1"));
        for (String label : List.of("v2", "v1", "v2", "v1", "v2")) {
            assertEquals(0, moved(repo, "pull @" + label));
        }
        assertEquals("", git("status --porcelain"));
        assertTrue(PrivateFiles.isPrivate(repo.file(".nokv-local/nokv-cache")));
        for (Path entry : entries(repo.file(".nokv-local"))) {
            Files.writeString(entry, large("damaged"));
        }
        assertEquals(10_000, moved(repo, "pull @v1"));
        assertEquals(first, read(data));
    }

    @Test
    void aNamedCacheServesTheNextCloneWithinItsLimit() throws IOException {
        write(data, "b", large("b"));
        commit("v1", "a", large("a"));
        Path cache = repo.file("../cache");
        assertEquals(10_000, moved(team.cloneOf(repo, "job1").with("NOKV_CACHE_DIR", cache.toString()), "pull"));
        UserShell job = team.cloneOf(repo, "job2");
        assertEquals(0, moved(job, "pull --cache ../cache"));
        commit("v2", "c", large("c"));
        assertEquals(5_000, moved(job, "pull @v2 --cache ../cache --cache-size 12000"));
        assertEquals(2, entries(cache).size());
        assertEquals(read(data), read(job.file("data")));
    }

    @Test
    void aPushReusesItsParentAndStoresEqualFilesOnce() throws IOException {
        String big = "b".repeat(MIB);
        for (int i = 0; i < 3; i++) {
            write(data, "small" + i, large("small"));
            write(data, "big" + i, big);
        }
        write(data, "almost", big.substring(1) + "c");
        commit("v1", "kept", "kept");
        long stored = storedBytes();
        assertStored(2L * MIB + 5_000, stored);
        for (String file : List.of("almost", "big0", "big1", "big2")) {
            Files.delete(data.resolve(file));
        }
        commit("v2", "note", "deleted");
        git("revert --no-edit v2");
        repo.ok("pull");
        write(data, "next", "next");
        assertEquals(4, moved(repo, "push --label v3"));
        assertEquals(stored, storedBytes());
        assertEquals(read(data), team.filesOf("v3"));
    }

    @Test
    void aLargeFileMovesOnlyItsChangedBlocks() throws IOException {
        SplittableRandom random = new SplittableRandom(RunSeed.get());
        byte[] bytes = new byte[6 * MIB + random.nextInt(MIB)];
        random.nextBytes(bytes);
        Files.write(repo.file("table"), bytes);
        repo.ok("track table");
        git("add -A; commit -q -m table");
        List<UserShell> users = List.of(repo, team.cloneOf(repo, "ben"));
        users.getLast().ok("pull");
        for (int round = 0; round < Tier.size(3, 30); round++) {
            UserShell writer = users.get(round % 2);
            UserShell reader = users.get(1 - round % 2);
            int old = bytes.length;
            switch (round % 3) {
                case 0 -> bytes = Arrays.copyOf(bytes, old + 1 + random.nextInt(MIB));
                case 1 -> bytes = Arrays.copyOf(bytes, Math.max(6 * MIB, old - 1 - random.nextInt(MIB / 2)));
                default -> System.arraycopy(bytes, 0, bytes, 3 * MIB, 2 * MIB);
            }
            bytes[random.nextInt(bytes.length)]++;
            Files.write(writer.file("table"), bytes);
            long stored = storedBytes();
            long sent = moved(writer, "push --label r" + round);
            assertTrue(sent <= 3 * MIB, "sent " + sent);
            assertStored(sent, storedBytes() - stored);
            assertEquals(sent, moved(reader, "pull @r" + round));
            assertArrayEquals(bytes, Files.readAllBytes(reader.file("table")));
        }
        try (Stream<Path> files = Files.walk(repo.file(".nokv-local"))) {
            for (Path list : files.filter(file -> file.getParent().endsWith("blocks")).toList()) {
                byte[] digests = Files.readAllBytes(list);
                System.arraycopy(digests, 0, digests, 32, 32);
                Files.write(list, digests);
            }
        }
        bytes[0]++;
        Files.write(repo.file("table"), bytes);
        assertEquals(bytes.length, moved(repo, "push --label damaged-list"));
    }
}
