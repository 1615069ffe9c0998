package io.nokv.load.follow;

import static io.nokv.load.follow.FollowedTree.MOUNT;
import static io.nokv.load.follow.FollowedTree.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A repeated import reads the stored files only of the directories that have changed. */
@Tag(Tier.SYSTEM)
class DigestCostTest {
    @TempDir
    private Path directory;

    /** Returns the number of stored files that an import receives. */
    private static long filesRead(FollowedTree tree, Namespace user) {
        AtomicLong files = new AtomicLong();
        tree.importer = (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, method, arguments) -> {
                    try {
                        Object result = method.invoke(user, arguments);
                        files.addAndGet(filesIn(result));
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        assertTrue(tree.runDefaultImport().complete());
        return files.get();
    }

    private static long filesIn(@Nullable Object result) {
        return switch (result) {
            case List<?> list -> list.stream().mapToLong(DigestCostTest::filesIn).sum();
            case DirPage page -> filesIn(page.entries());
            case Entry entry -> entry.attributes().isDirectory() ? 0 : 1;
            case null, default -> 0;
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "cluster", "postgres", "user"})
    void onlyChangedDirectoriesAreRead(String store) throws IOException {
        try (FollowedTree tree = new FollowedTree(directory, switch (store) {
            case "cluster" -> NamespaceUnderTest.spread(TestStore.KV::open, 3);
            case "postgres" -> TestStore.POSTGRES.namespace();
            default -> TestStore.KV.namespace();
        })) {
            tree.settleAllFiles();
            tree.shell("mkdir -p a/b c; touch top a/{1..100} a/b/{1..30} c/{1..7}; ln -s target c/link");
            Namespace user = tree.namespace;
            if (store.equals("user")) {
                tree.subdirectory = "a";
                tree.database.namespace().users().create("root", null, true);
                tree.database.namespace().users().create("ada", null, false);
                long home = tree.namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("a"),
                        NewInode.directory(0755)), null).entry().inode();
                tree.database.namespace().users().grant("ada", MOUNT, home, Privilege.WRITE);
                user = new AccessControl(tree.database.namespace(), false).as("ada");
            }
            assertEquals(0, filesRead(tree, user));
            assertEquals(0, filesRead(tree, user));

            tree.shell("truncate -s 5 a/b/1");
            assertEquals(30, filesRead(tree, user));
            assertEquals(5, tree.stat("a/b/1").size());
            assertEquals(0, filesRead(tree, user));

            Attributes file = tree.stat("a/b/2");
            tree.namespace.apply(new Mutation.SetAttr(MOUNT, file.inode(), 0606, null, null, null, null, null,
                    file.ctimeNs()), null);
            assertEquals(30, filesRead(tree, user));
            assertEquals(file.mode(), tree.stat("a/b/2").mode());
            assertEquals(0, filesRead(tree, user));
        }
    }
}
