package io.nokv.hadoop;

import io.nokv.base.format.FormatFeature;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.PatchCommits;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.UserGroupInformation;
import org.jspecify.annotations.Nullable;

/**
 * The output directory of a job, which changes in one commit. Tasks only upload bytes, and the driver publishes their files as one {@link Patch}. This class is
 * not a stable API. Not thread-safe.
 */
public final class JobOutput implements Closeable {
    /** The option that names a fixed label for the result. */
    public static final String LABEL = "nokv.label";

    public static final String MARKS_SUCCESS = "mapreduce.fileoutputcommitter.marksuccessfuljobs";
    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * The existing directory to which a patch applies.
     *
     * @param below the path of the output from there; empty if it is the output
     */
    private record Base(long directory, String below, boolean isBelowFile) {}

    private final NokvFileSystem fileSystem;
    private final Namespace namespace;
    private final Path output;
    private final MountPath target;
    private final long id = RANDOM.nextLong();
    /** The directories whose earlier entries the commit removes, relative to the output. */
    private final Set<String> replaced = new TreeSet<>();
    private int replacedDepth = -1;
    private boolean requiresEmpty;

    private JobOutput(NokvFileSystem fileSystem, Path output) {
        this.fileSystem = fileSystem;
        this.namespace = fileSystem.namespace();
        this.output = fileSystem.makeQualified(output);
        this.target = MountPath.of(this.output);
    }

    /** Returns null if the path is not NoKV's, or if the database has not been upgraded to a format with such commits. */
    public static @Nullable JobOutput open(Path output, Configuration configuration) throws IOException {
        if (!NokvFileSystem.SCHEME.equals(output.toUri().getScheme())) {
            return null;
        }
        NokvFileSystem fileSystem = new NokvFileSystem();
        JobOutput opened = null;
        try {
            fileSystem.initialize(output.toUri(), configuration);
            if (HadoopErrors.call(output,
                    () -> fileSystem.namespace().storageFormat().active()) >= FormatFeature.JOB_PATCHES.format()) {
                opened = HadoopErrors.call(output, () -> new JobOutput(fileSystem, output));
            }
            return opened;
        } finally {
            if (opened == null) {
                fileSystem.close();
            }
        }
    }

    /** Returns the directory in which one attempt of a task creates its files. It may store this many bytes inline. */
    public static Path newTaskDirectory(Path output, long inlineBytes) {
        return TaskFiles.newDirectory(output, inlineBytes);
    }

    /** Ends an attempt whose files are closed, and returns its part of {@link #commit}. Deleting the directory discards the attempt instead. */
    public static byte[] finishTask(FileSystem fileSystem, Path directory) throws IOException {
        return fileSystem.getXAttr(directory, TaskFiles.EDITS);
    }

    /** Returns a path relative to an output directory, or null if it is elsewhere. */
    public static @Nullable String relative(Path output, Path path) {
        String prefix = output.toString().replaceFirst("/$", "") + "/";
        String text = path.toString().replaceFirst("/$", "") + "/";
        return text.startsWith(prefix) ? text.substring(prefix.length()).replaceFirst("/$", "") : null;
    }

    /** Makes the commit replace the entries of a directory, whose path is relative to the output. */
    public void replace(String directory) {
        replaced.add(directory);
    }

    /** Makes the commit replace the entries of each directory at this depth, or above it, that gets a file. */
    public void replaceWritten(int depth) {
        replacedDepth = depth;
    }

    /** Makes the commit fail with {@link org.apache.hadoop.fs.FileAlreadyExistsException} if the output has entries by then. */
    public void requireEmpty() {
        requiresEmpty = true;
    }

    /** Checks the right to write and the label, so that the job fails before its tasks run. */
    public void check(Configuration options) throws IOException {
        HadoopErrors.run(output, () -> {
            Base base = findBase();
            namespace.drafts().stagePatch(target.writableMount(),
                    patch(base, base.below.isEmpty() ? options.get(LABEL, "") : ""), 0, List.of());
        });
    }

    private Patch patch(Base base, String label) throws IOException {
        return new Patch(base.directory, id, RANDOM.nextLong(), 0,
                new CommitLabel(label, "", UserGroupInformation.getCurrentUser().getShortUserName()), null, true);
    }

    private Base findBase() {
        String below = "";
        boolean isFile = false;
        for (MountPath at = target;; at = MountPath.of(at.path().getParent())) {
            try {
                Attributes found = namespace.stat(at.writableMount(), at.target(), 0).entry().attributes();
                if (found.isDirectory()) {
                    return new Base(found.inode(), below, isFile);
                }
                isFile = below.isEmpty();
            } catch (NamespaceException e) {
                if (e.reason() != Reason.NOT_FOUND) {
                    throw e;
                } else if (at.isRoot()) {
                    throw new NamespaceException(Reason.NOT_PERMITTED, "the user has no privilege on this path", e);
                }
            }
            below = join(at.path().getName(), below);
        }
    }

    private static String join(String first, String second) {
        return first.isEmpty() || second.isEmpty() ? first + second : first + "/" + second;
    }

    /**
     * Publishes the files of the tasks, and returns the version of the commit.
     *
     * @param tasks one result of {@link #finishTask} for each task
     */
    public long commit(Collection<byte[]> tasks, Configuration options) throws IOException {
        SortedMap<String, List<PatchEdit>> files = new TreeMap<>();
        for (byte[] task : tasks) {
            TaskFiles.decode(task)
                    .forEach(edit -> files.computeIfAbsent(edit.path(), path -> new ArrayList<>(1)).add(edit));
        }
        String label = options.get(LABEL, "");
        return HadoopErrors.call(output, () -> {
            Base base = findBase();
            if (!label.isEmpty() && !base.below.isEmpty()) {
                // A label needs an existing directory.
                fileSystem.mkdirs(output);
                base = findBase();
            }
            Patch patch = patch(base, label);
            stage(patch, edits(base, files, options));
            return PatchCommits.publish(namespace, target.mount(), patch);
        });
    }

    private List<PatchEdit> edits(Base base, SortedMap<String, List<PatchEdit>> files, Configuration options) {
        FsPermission umask = FsPermission.getUMask(options);
        SortedSet<String> directories = new TreeSet<>();
        addParents(base.below + "/", directories);
        Set<String> pruned = new TreeSet<>(replaced);
        for (String file : files.keySet()) {
            addParents(join(base.below, file), directories);
            if (replacedDepth >= 0) {
                List<String> names = List.of(file.split("/", -1));
                pruned.add(String.join("/", names.subList(0, Math.min(replacedDepth, names.size() - 1))));
            }
        }
        List<PatchEdit> edits = new ArrayList<>();
        if (base.isBelowFile && pruned.contains("")) {
            edits.add(PatchEdit.remove(base.below));
        }
        if (requiresEmpty) {
            edits.add(edit(PatchEdit.Kind.REQUIRE_EMPTY, base.below, 0, Content.none(0)));
        }
        int directoryMode = FsPermission.getDirDefault().applyUMask(umask).toShort() | 0300;
        directories.forEach(
                path -> edits.add(edit(PatchEdit.Kind.ENSURE_DIRECTORY, path, directoryMode, Content.none(0))));
        pruned.forEach(path -> edits.add(edit(PatchEdit.Kind.PRUNE, join(base.below, path), 0, Content.none(0))));
        int mode = FsPermission.getFileDefault().applyUMask(umask).toShort();
        for (Map.Entry<String, List<PatchEdit>> file : files.entrySet()) {
            file.getValue().forEach(each -> edits
                    .add(edit(each.kind() == PatchEdit.Kind.PUT_FILE ? PatchEdit.Kind.ADD_FILE : each.kind(),
                            join(base.below, file.getKey()), mode, each.content())));
        }
        if (options.getBoolean(MARKS_SUCCESS, true)) {
            edits.add(edit(PatchEdit.Kind.ADD_FILE, join(base.below, "_SUCCESS"), mode, MountContents.EMPTY));
        }
        return edits;
    }

    private static void addParents(String path, Set<String> directories) {
        int end = path.lastIndexOf('/');
        while (end > 0 && directories.add(path.substring(0, end))) {
            end = path.lastIndexOf('/', end - 1);
        }
    }

    private PatchEdit edit(PatchEdit.Kind kind, String path, int mode, Content content) {
        return fileSystem.changes().jobEdit(kind, path, mode, content);
    }

    private void stage(Patch patch, List<PatchEdit> edits) {
        int from = 0;
        int batch = 0;
        do {
            int to = from;
            for (long bytes = 0; to < edits.size(); to++) {
                bytes += edits.get(to).encodedBytes();
                if (bytes > Patch.MAX_BATCH_BYTES && to > from) {
                    break;
                }
            }
            namespace.drafts().stagePatch(target.mount(), patch, batch++, edits.subList(from, to));
            from = to;
        } while (from < edits.size());
    }

    /** Releases the uploads of tasks. It keeps those that a file refers to, so it is safe after a commit whose outcome is unknown. */
    public void abort(Collection<byte[]> tasks) throws IOException {
        for (byte[] task : tasks) {
            HadoopErrors.run(output, () -> TaskFiles.blobsOf(TaskFiles.decode(task))
                    .forEach(blobs -> namespace.contents().abortUploads(target.mount(), blobs)));
        }
    }

    @Override
    public void close() throws IOException {
        fileSystem.close();
    }
}
