package io.nokv.benchmark.datasets;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.TreeRef;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A large tree with a draft, whose changes are merged in rounds. Each method that is measured returns its seconds. Not thread-safe. */
final class DraftedTree {
    private static final String MOUNT = "default";
    private static final int DIRECTORIES = 1_000;
    private static final int CHANGES_PER_TRANSACTION = 1_000;

    private final int files;
    /** The sum of the hashes of the keys and sizes that the origin must have. */
    private long expectedHash;
    private long origin;
    private long draft;
    private long baseVersion;

    DraftedTree(int files) {
        this.files = files;
    }

    private String key(int file) {
        return "shard-" + (long) file * DIRECTORIES / files + "/image-" + file + ".jpg";
    }

    private static long size(int file) {
        return 10_000L + file % 5_000;
    }

    private static long hash(String key, long size) {
        return hash(key.getBytes(StandardCharsets.UTF_8), size);
    }

    private static long hash(byte[] key, long size) {
        return Arrays.hashCode(key) * (2 * size + 1);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Loads the files, each with a location, into a new database. */
    double load(Path data, Path scratch) throws IOException, InterruptedException {
        Path csv = scratch.resolve("files.csv");
        try (Writer out = Files.newBufferedWriter(csv)) {
            out.write("path,size,location\n");
            for (int file = 0; file < files; file++) {
                out.write("/dataset/" + key(file) + "," + size(file) + ",s3://bucket/" + key(file) + "\n");
                expectedHash += hash(key(file), size(file));
            }
        }
        long start = System.nanoTime();
        Process process = NokvProgram.loader("1g").start("load", csv.toString(), "--data", data.toString(),
                "--temp-dir",
                scratch.toString(), "--json");
        process.getInputStream().transferTo(OutputStream.nullOutputStream());
        if (process.waitFor() != 0) {
            throw new IOException("nokv load ended with " + process.exitValue());
        }
        return secondsSince(start);
    }

    double createDraft(Namespace namespace) {
        origin = namespace.stat(MOUNT, EntryPath.of("/dataset"), 0).entry().inode();
        long start = System.nanoTime();
        DraftInfo created = namespace.drafts().create(MOUNT, origin, 0, Namespace.ROOT_INODE, FileName.of("draft"),
                _ -> {});
        draft = created.inode();
        baseVersion = created.baseVersion();
        return secondsSince(start);
    }

    void verifyDraft(Namespace namespace) {
        list(namespace, draft);
    }

    /** Changes files of the draft that no other round changes. They are spread evenly over the tree. */
    void change(Namespace namespace, int changes, int round) {
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < changes; i++) {
            int file = i * (files / changes) + round;
            String key = key(file);
            EntryPath path = EntryPath.below(draft, key);
            EntryPath sibling = EntryPath.below(draft, key + ".new");
            ContentChange replacement = new ContentChange.Replace(Content.ofLocation(1, "s3://bucket/new/" + key));
            switch (i % 4) {
                case 0 -> {
                    steps.add(new Mutation.WriteContent(MOUNT, namespace.stat(MOUNT, path, 0).entry().inode(),
                            replacement));
                    expectedHash += hash(key, 1) - hash(key, size(file));
                }
                case 1 -> {
                    steps.add(Change.create(MOUNT, sibling, NewInode.file(0644)));
                    steps.add(new Mutation.WriteContent(MOUNT, Mutation.resultOf(steps.size() - 1), replacement));
                    expectedHash += hash(key + ".new", 1);
                }
                case 2 -> {
                    steps.add(Change.unlink(MOUNT, path));
                    expectedHash -= hash(key, size(file));
                }
                default -> {
                    steps.add(Change.rename(MOUNT, path, sibling, Mutation.RenameMode.NO_REPLACE));
                    expectedHash += hash(key + ".new", size(file)) - hash(key, size(file));
                }
            }
            if ((i + 1) % CHANGES_PER_TRANSACTION == 0 || i + 1 == changes) {
                namespace.transact(steps, null);
                steps = new ArrayList<>();
            }
        }
    }

    double diffAndMerge(Namespace namespace, int changes) {
        long start = System.nanoTime();
        TreeRef base = new TreeRef(MOUNT, draft, baseVersion);
        int differences = 0;
        try (Rows<Difference> rows = namespace.diffTrees(base, new TreeRef(MOUNT, draft, 0), _ -> {})) {
            while (rows.next() != null) {
                differences++;
            }
        }
        MergeResult result = namespace.drafts().merge(MOUNT, draft, MergeOptions.DEFAULT, _ -> {});
        double seconds = secondsSince(start);
        baseVersion = result.draftVersion();
        // A diff by path shows a rename as two differences.
        if (differences < changes || !result.merged()) {
            throw new IllegalStateException(changes + " changes gave " + differences + " differences and " + result);
        }
        return seconds;
    }

    /** Lists the origin, and verifies that it has all changes so far. */
    double listOrigin(Namespace namespace) {
        return list(namespace, origin);
    }

    private double list(Namespace namespace, long directory) {
        long start = System.nanoTime();
        long sum = 0;
        long version = 0;
        for (byte[] next = TreeRange.ALL.start(); next != null;) {
            TreePage page = namespace.listSubtree(MOUNT, directory, TreeRange.ALL.from(next), List.of(),
                    Namespace.MAX_PAGE, version);
            for (TreePage.Item item : page.items()) {
                sum += item.entry().attributes().isDirectory() ? 0 : hash(item.key(), item.entry().attributes().size());
            }
            next = page.next();
            version = page.version();
        }
        if (sum != expectedHash) {
            throw new IllegalStateException("directory " + directory + " does not have the expected names and sizes");
        }
        return secondsSince(start);
    }
}
