package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.input.InputOptions;
import io.nokv.load.list.ListFiles;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A source of object keys deletes a directory only if the next key could recreate it without loss. */
@Tag(Tier.INTEGRATION)
final class EmptiedDirectoriesTest {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;
    private static final byte[] TOP = "/top".getBytes(UTF_8);

    private final NamespaceUnderTest database = TestStore.KV.namespace();
    private Namespace writer = database.namespace();

    @AfterEach
    void close() {
        database.close();
    }

    /** @param source "bucket", or the name of a list's first column */
    private LoadCounters sync(String source, boolean dryRun, String... keys) {
        LoadOptions options = new LoadOptions(true, true, dryRun, 50, 2);
        LoadCounters counters = new LoadCounters();
        if (source.equals("bucket")) {
            MemoryBucket bucket = new MemoryBucket(100);
            Stream.of(keys).forEach(key -> bucket.sizes.put(key, 1L));
            new BucketImport(new ObjectEntries(bucket, new S3Address("b", ""), false, false, _ -> {}), writer, options,
                    counters, LocalFile.temporarySpace(), row -> fail(row.message())).run(MOUNT, TOP);
            return counters;
        }
        String text = source + ",size\n" + Stream.of(keys).map(key -> key + ",1\n").collect(Collectors.joining());
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 16, row -> fail(row.message()))) {
            ListReader reader = new ListReader(list, MOUNT, () -> {});
            new ListFiles(reader, LocalFile.temporarySpace(), new ByteArrayInputStream(text.getBytes(UTF_8)),
                    _ -> fail()).read(List.of("-"), new InputOptions(Map.of("format", "csv"), false));
            reader.finish();
            new ListLoad(writer, options, counters, _ -> {}).withPartial(keys.length == 0).run(list, MOUNT, MOUNT, TOP);
        }
        return counters;
    }

    private long inode(String path) {
        return database.namespace().lookupPath(MOUNT, ("/top" + path).getBytes(UTF_8), false, 0).inode();
    }

    private void chmod(String path, int mode) {
        database.apply(new Mutation.SetAttr(MOUNT, inode(path), mode, null, null, null, null, null, null));
    }

    private List<String> keys(long directory) {
        return database.namespace().listSubtree(MOUNT, directory,
                new TreeRange(new byte[0], new byte[0], new byte[0], TreeRange.Directories.EMPTY), List.of(), 100, 0)
                .items().stream().map(item -> BytePaths.of(item.key())).toList();
    }

    @ParameterizedTest
    @CsvSource({"bucket, root", "key, root", "key, ada", "bucket, posix"})
    void protectedDirectoriesStay(String source, String user) {
        sync(source, false, "other");
        chmod("", 0777);
        var users = database.namespace().users();
        Stream.of("root", "ada", "posix", "bob").forEach(name -> users.create(name, null, name.equals("root")));
        Stream.of("ada", "posix").forEach(name -> users.grant(name, MOUNT, inode(""), Privilege.WRITE));
        users.setIdentity("posix", new Identity(7, 7, Set.of(), 022));
        writer = new AccessControl(database.namespace(), false).as(user);
        sync(source, false, "a/1", "a/2", "a/plain/3", "b/c/granted/4", "b/d/5", "b/private/6", "e/f/7", "other");
        database.namespace().setQuota(MOUNT, inode("/a"), 100, 0);
        users.grant("bob", MOUNT, inode("/b/c/granted"), Privilege.READ);
        chmod("/b/private", 0700);

        assertEquals(11, sync(source, true, "other").deleted.sum());
        LoadCounters counters = sync(source, false, "other");
        assertEquals(11, counters.deleted.sum());
        assertEquals(user.equals("posix") ? 0 : 11, counters.trashed.sum());
        assertEquals(List.of("a/", "b/c/granted/", "b/private/", "other"), keys(inode("")));
        assertEquals(100, database.namespace().quota(MOUNT, inode("/a")).limitBytes());
        assertEquals(0, sync(source, false, "other").deleted.sum());
        if (!user.equals("posix")) {
            assertEquals(List.of("1", "2", "4", "6", "d/5", "e/f/7", "plain/3"), keys(Namespace.TRASH_INODE).stream()
                    .map(key -> key.substring(key.indexOf('/') + 1)).sorted().toList());
        }
    }

    @Test
    void anEmptyListOfKeysKeepsAProtectedDirectory() {
        sync("key", false, "a/1", "b/2");
        chmod("/a", 0700);
        sync("key", false);
        assertEquals(List.of("a/"), keys(inode("")));
    }

    @Test
    void aListOfPathsDeletesAProtectedDirectory() {
        sync("path", false, "a/1", "other");
        chmod("/a", 0700);
        sync("path", false, "other");
        assertEquals(List.of("other"), keys(inode("")));
    }
}
