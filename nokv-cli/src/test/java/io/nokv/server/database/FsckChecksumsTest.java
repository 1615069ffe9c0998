package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code nokv fsck} names each damaged file and leaves the directory unchanged. */
@Tag(Tier.INTEGRATION)
class FsckChecksumsTest {
    @TempDir
    private Path data;

    private CapturedRun fsck(String option) {
        return CapturedRun.of("fsck", option, "--data", data.toString());
    }

    private Map<String, Integer> contents() throws IOException {
        Map<String, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.list(data.resolve("engine"))) {
            for (Path file : files.toList()) {
                if (Files.size(file) > 0 && !file.toString().endsWith(".spare")) {
                    hashes.put(data.relativize(file).toString(), Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }

    /** Flips a byte of the first record of a log segment, or the middle byte of any other file. */
    private void flip(String file) throws IOException {
        byte[] bytes = Files.readAllBytes(data.resolve(file));
        bytes[file.endsWith(".wal") ? 60 : bytes.length / 2] ^= 4;
        Files.write(data.resolve(file), bytes);
    }

    /** Damages each file in turn. Returns the kinds of files that there were. */
    private Set<String> damageEachFile() throws IOException {
        Map<String, Integer> before = contents();
        Set<String> kinds = new TreeSet<>();
        for (String file : before.keySet()) {
            flip(file);
            CapturedRun run = fsck("--json").expect(ExitCode.FAILED);
            assertEquals(List.of(file), new ObjectMapper().readTree(run.out()).findValuesAsText("name"), run.out());
            assertTrue(run.err().contains("1 damaged file"), run.err());
            flip(file);
            assertEquals(before, contents());
            kinds.add(file.replaceAll("engine/|[-.0-9]", ""));
        }
        assertEquals("[]", fsck("--json").expect(ExitCode.OK).out().strip());
        return kinds;
    }

    private void createDatabase() {
        List<Mutation> creates = IntStream.range(0, 500).<Mutation>mapToObj(
                i -> new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("file-" + i),
                        NewInode.file(0644)))
                .toList();
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            // The change log record of a large transaction goes to a value file.
            database.namespace().transact(creates, null);
            // A copy flushes the memtable.
            database.namespace().copyDatabase().close();
            database.namespace().registerMount("logged");
        }
    }

    @Test
    void everyKindOfFileOfAServer() throws IOException {
        createDatabase();
        assertEquals(Set.of("CURRENT", "MANIFEST", "sst", "vlog", "wal"), damageEachFile());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv-1", "nokv-2", "nokv-2-node"})
    void directoriesOfEarlierReleasesAndOfANode(String format) throws Exception {
        DataDirectoryRecipe.unpack(format, data);
        assertTrue(damageEachFile().containsAll(Set.of("CURRENT", "MANIFEST", "wal")));
    }

    @Test
    void theTableSaysWhatIsWrongAndTheStepCanBeSkipped() throws IOException {
        createDatabase();
        String values = contents().keySet().stream().filter(file -> file.endsWith(".vlog")).findFirst().orElseThrow();
        flip(values);
        CapturedRun run = CapturedRun.of("fsck", "--data", data.toString()).expect(ExitCode.FAILED);
        assertTrue(run.out().contains(values) && run.out().contains("does not match its checksum"), run.out());
        assertTrue(fsck("--skip-checksums").expect(ExitCode.OK).out().contains("clean"));
        flip(values);
        assertEquals("", CapturedRun.of("fsck", "--data", data.toString()).expect(ExitCode.OK).err());
    }
}
