package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceFacts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** A source of random changes to a tree: creates, hard links, renames, removals to the trash and restores from it. Not thread-safe. */
public final class RandomTreeChanges {
    private static final List<String> STEMS = List.of("a", "a-b", "a.b", "ab", ".c", "long-common-prefix-", "ü", "x\\");
    private static final List<String> ENDS = List.of("", "", ".txt", ".jpg", ".", ".tar.gz");

    private final Random random;
    private final List<Long> directories = new ArrayList<>(List.of(ROOT));
    private final List<Entry> entries = new ArrayList<>();

    public RandomTreeChanges(Random random) {
        this.random = random;
    }

    /** Applies changes. Some refer to entries that are gone, and fail. */
    public void apply(int count, Function<Mutation, MutationResult> target) {
        for (int i = 0; i < count; i++) {
            try {
                Mutation change = next();
                MutationResult result = target.apply(change);
                if (change instanceof Mutation.Create || change instanceof Mutation.Link) {
                    entries.add(result.entry());
                }
                if (change instanceof Mutation.Create create && create.inode().type() == FileType.DIRECTORY) {
                    directories.add(result.entry().inode());
                }
            } catch (NamespaceException _) {
                // The change was rejected and has no effect.
            }
        }
    }

    /** Moves the first tree in the trash back into the root, if there is one. */
    public void restore(Namespace namespace) {
        try {
            for (Entry tree : namespace.readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 1, 0).entries()) {
                namespace.apply(new Mutation.Rename(MOUNT, Namespace.TRASH_INODE, tree.name(), MOUNT, ROOT, name(),
                        Mutation.RenameMode.NO_REPLACE), null);
            }
        } catch (NamespaceException _) {
            return;
        }
    }

    /** Returns a directory that exists or has existed. A few are chosen so often that they become large. */
    public long directory() {
        return directories
                .get(random.nextInt(random.nextInt(4) == 0 ? Math.min(3, directories.size()) : directories.size()));
    }

    public FileName name() {
        return FileName.of(STEMS.get(random.nextInt(STEMS.size())) + (random.nextBoolean() ? "" : random.nextInt(12))
                + ENDS.get(random.nextInt(ENDS.size())));
    }

    private Mutation next() {
        int kind = entries.isEmpty() ? 0 : random.nextInt(100);
        Entry some = entries.isEmpty() ? null : entries.get(random.nextInt(entries.size()));
        if (some == null || kind < 14) {
            return new Mutation.Create(MOUNT, directory(), name(), NewInode.directory(0755));
        } else if (kind < 62) {
            long time = random.nextLong(-5_000_000, 5_000_000);
            return new Mutation.Create(MOUNT, directory(), name(), new NewInode(FileType.FILE, 0644,
                    random.nextInt(-1, 4), random.nextInt(2), size(), 0, new NewInode.Times(time, time, time), null)
                    .withFacts(kind % 3 == 0
                            ? SourceFacts.NONE
                            : new SourceFacts(512L * kind, "user" + kind % 7, "group" + kind % 2, kind, time)));
        } else if (kind < 65) {
            return new Mutation.Create(MOUNT, directory(), name(),
                    NewInode.symlink(("to-" + kind).getBytes(StandardCharsets.UTF_8)));
        } else if (kind < 72) {
            return new Mutation.Link(MOUNT, some.inode(), directory(), name());
        } else if (kind < 80) {
            return new Mutation.SetAttr(MOUNT, some.inode(), null, null, null, size(), null, null, null);
        } else if (kind < 87) {
            return new Mutation.SetAttr(MOUNT, some.inode(), 0700 + random.nextInt(8), random.nextInt(4), null, null,
                    null, null, null);
        } else if (kind < 92) {
            return new Mutation.Rename(MOUNT, some.parent(), some.name(), MOUNT, directory(), name(),
                    Mutation.RenameMode.REPLACE);
        }
        return kind < 98 || some.parent() == ROOT
                ? new Mutation.Unlink(MOUNT, some.parent(), some.name())
                : new Mutation.RemoveSubtree(MOUNT, some.parent(), some.name());
    }

    private long size() {
        return random.nextLong(1L << (random.nextBoolean() ? 2 : random.nextInt(50)));
    }
}
