package io.nokv.hadoop;

import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.grpc.wire.WirePatches;
import io.nokv.proto.fsmeta.v1.StagePatchRequest;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * The files of one attempt of a task, which have uploads but no entries yet. They are below a directory that exists only in this process, so that any writer
 * can create them through Hadoop's file system. A task also ends them through that interface, because Spark may load its classes a second time. Thread-safe.
 */
final class TaskFiles {
    /** The extended attribute of the directory whose read ends the task, and returns the edits that create its files. */
    static final String EDITS = "user.nokv.edits";

    private static final String PREFIX = "/_nokv-task-";
    private static final Pattern PATH = Pattern.compile(PREFIX + "([0-9a-f-]{36})-(\\d{1,18})(?:/(.+))?$",
            Pattern.DOTALL);
    private static final Map<String, TaskFiles> OPEN = new ConcurrentHashMap<>();

    /**
     * A path in the directory of a task.
     *
     * @param file relative to that directory; empty for the directory itself
     */
    record Place(Path path, String task, long inlineBytes, String file) {
        OutputStream create(MountContents contents) {
            return OPEN.computeIfAbsent(task, key -> new TaskFiles(contents, inlineBytes)).create(this);
        }

        FileStatus status(long blockBytes) throws FileNotFoundException {
            TaskFiles files = OPEN.get(task);
            Output output = files == null ? null : files.find(file);
            if (output == null) {
                throw new FileNotFoundException(path + " does not exist");
            }
            return new FileStatus(output.size(), false, 1, blockBytes, 0, path);
        }

        byte[] finish() throws IOException {
            TaskFiles files = OPEN.get(task);
            byte[] edits = files == null ? new byte[0] : files.finish();
            OPEN.remove(task);
            return edits;
        }

        /** Discards a file, or the directory with all files. */
        boolean discard() {
            TaskFiles files = file.isEmpty() ? OPEN.remove(task) : OPEN.get(task);
            return files != null && files.discard(file);
        }
    }

    private final MountContents contents;
    private final Map<String, Output> outputs = new LinkedHashMap<>();
    private long inlineBytesLeft;

    private TaskFiles(MountContents contents, long inlineBytes) {
        this.contents = contents;
        this.inlineBytesLeft = inlineBytes;
    }

    /** Returns a new directory for a task, which may store this many bytes inline. Those bytes pass through the driver. */
    static Path newDirectory(Path output, long inlineBytes) {
        return new Path(output, PREFIX.substring(1) + UUID.randomUUID() + "-" + inlineBytes);
    }

    /** Returns null unless a path is in the directory of a task. */
    static @Nullable Place find(Path path) {
        String text = path.toUri().getPath();
        Matcher parts = text.contains(PREFIX) ? PATH.matcher(text) : null;
        return parts == null || !parts.find()
                ? null
                : new Place(path, parts.group(1), Long.parseLong(parts.group(2)),
                        parts.group(3) == null ? "" : parts.group(3));
    }

    /** Decodes a result of {@link #EDITS}. */
    static List<PatchEdit> decode(byte[] edits) throws IOException {
        return WirePatches.edits(StagePatchRequest.parseFrom(edits).getEditsList());
    }

    /** Returns the blobs of some edits, in groups that each fit into one call. */
    static List<List<BlobId>> blobsOf(List<PatchEdit> edits) {
        List<BlobId> blobs = edits.stream().flatMap(edit -> edit.content().extents().stream())
                .map(extent -> extent.blob()).distinct().toList();
        List<List<BlobId>> groups = new ArrayList<>();
        for (int from = 0; from < blobs.size(); from += Uploads.MAX_BLOBS) {
            groups.add(blobs.subList(from, Math.min(blobs.size(), from + Uploads.MAX_BLOBS)));
        }
        return groups;
    }

    private synchronized Output create(Place place) {
        discard(place.file);
        Output output = new Output(place.path);
        outputs.put(place.file, output);
        return output;
    }

    private synchronized @Nullable Output find(String file) {
        return outputs.get(file);
    }

    private synchronized boolean reserveInline(int bytes) {
        boolean fits = bytes <= inlineBytesLeft;
        inlineBytesLeft -= fits ? bytes : 0;
        return fits;
    }

    /** Leases the uploads for as long as a patch lasts, because the job may outlive this process. */
    private synchronized byte[] finish() throws IOException {
        List<PatchEdit> edits = new ArrayList<>();
        for (Map.Entry<String, Output> each : outputs.entrySet()) {
            Content content = each.getValue().content;
            if (content == null) {
                throw new IOException("cannot commit the task: " + each.getValue().path + " is open, or has failed");
            }
            edits.addAll(PatchEdit.file(each.getKey(), 0, 0, content));
        }
        blobsOf(edits).forEach(
                blobs -> contents.namespace().contents().renewUploads(contents.mount(), blobs,
                        Uploads.MAX_LEASE_MILLIS));
        outputs.values().forEach(output -> output.end(true));
        return StagePatchRequest.newBuilder().addAllEdits(WirePatches.steps(edits)).build().toByteArray();
    }

    private synchronized boolean discard(String file) {
        if (file.isEmpty()) {
            outputs.values().forEach(output -> output.end(false));
            return true;
        }
        Output output = outputs.remove(file);
        if (output != null) {
            output.end(false);
        }
        return output != null;
    }

    /** The bytes of one file. One thread writes them. */
    private final class Output extends OutputStream {
        private final Path path;
        /** The bytes so far, while they may still become inline data. */
        private @Nullable ByteArrayOutputStream head = new ByteArrayOutputStream();
        private @Nullable StagedContent staged;
        private final AtomicLong size = new AtomicLong();
        private volatile @Nullable Content content;

        Output(Path path) {
            this.path = path;
        }

        long size() {
            return size.get();
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[]{(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (head != null && length <= Content.MAX_INLINE_BYTES - head.size()) {
                head.write(bytes, offset, length);
            } else {
                HadoopErrors.run(path, () -> upload().write(bytes, offset, length));
            }
            size.addAndGet(length);
        }

        private StagedContent upload() throws IOException {
            if (content != null) {
                throw new IOException("cannot write to " + path + ": the stream is closed");
            }
            if (staged == null) {
                staged = contents.stage(0);
            }
            ByteArrayOutputStream first = head;
            head = null;
            if (first != null) {
                first.writeTo(staged);
            }
            return staged;
        }

        @Override
        public void close() throws IOException {
            if (content != null) {
                return;
            } else if (head != null && reserveInline(head.size())) {
                content = head.size() == 0 ? MountContents.EMPTY : Content.inline(head.toByteArray());
                head = null;
                return;
            }
            content = HadoopErrors.call(path, () -> upload().finish());
        }

        void end(boolean keepsUploads) {
            if (staged != null) {
                if (keepsUploads) {
                    staged.committed();
                }
                staged.close();
            }
        }
    }
}
