package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Owners, modes and authorities of whole trees. */
class AttributeCommandsTest {
    @TempDir
    private Path directory;

    private CapturedRun nokv(String words) {
        return CapturedRun.of(Stream.concat(Stream.of(words.split(" ")), Stream.of("--data", directory.toString()))
                .toArray(String[]::new));
    }

    /** Entries, and how many of them were changed. */
    private String counts(String words) {
        List<String> cells = List.of(nokv(words).expect(0).out().strip().replace(",", "").split("\\s+"));
        return String.join(" ", cells.subList(cells.size() - 2, cells.size()));
    }

    private static Mutation create(long parent, String name, NewInode inode) {
        return new Mutation.Create("default", parent, FileName.of(name), inode);
    }

    @Test
    void aJobThatWasStoppedChangesWhatIsLeft() {
        try (Database database = Database.open(directory, DatabaseOptions.defaults())) {
            List<Mutation> steps = new ArrayList<>(List.of(create(Namespace.ROOT_INODE, "z", NewInode.directory(0755)),
                    create(Mutation.resultOf(0), "link", NewInode.symlink(new byte[]{'/'}))));
            IntStream.range(0, 1_200)
                    .forEach(i -> steps.add(create(Namespace.ROOT_INODE, "f" + i, NewInode.file(0644))));
            long owned = database.namespace().transact(steps, null).getFirst().entry().inode();
            database.namespace().changeAuthority("default", owned, SubtreeAuthority.Action.ACQUIRE, "job-7", 0);
        }
        assertTrue(nokv("chown -R 5:4294967294 /").expect(1).err().contains("authority of job-7"));
        assertTrue(nokv("authority").expect(0).out().contains("job-7"));
        assertFalse(nokv("authority --revoke /z").expect(0).out().contains("job-7"));
        assertEquals("1203 2", counts("chown -R 5:4294967294 /"));
        assertEquals("1 1", counts("chown :6 /z"));
        assertEquals("1203 1202", counts("chmod -R 640 --directories 750 /"));
        assertEquals("1 0", counts("chmod 750 /z"));
        List.of("chmod 9 /", "chown ada /", "chown 5: /").forEach(wrong -> nokv(wrong).expect(2));
        assertTrue(nokv("mount purge default").err().contains("retire it"));
        nokv("fsck").expect(0);
    }
}
