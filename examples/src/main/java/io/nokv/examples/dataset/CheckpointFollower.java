package io.nokv.examples.dataset;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Evaluates every checkpoint of a job as it is published, in a process of its own. Where it stands is in a file, so that one that is started
 * again misses none and repeats the last one at most.
 */
public final class CheckpointFollower {
    private static final int WINDOW_EVENTS = 1_000;
    private static final long PATIENCE_MILLIS = 60_000;

    private CheckpointFollower() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 5) {
            System.err.println("arguments: HOST PORT MOUNT CHECKPOINTS-PATH CURSOR-FILE");
            System.exit(2);
        }
        try (NamespaceClient client = NamespaceClient.connect(arguments[0], Integer.parseInt(arguments[1]));
                MountContents blobs = MountContents.open(client, arguments[2], ContentOptions.DEFAULT)) {
            run(client, arguments[2], new Checkpoints(client, arguments[2], arguments[3], blobs),
                    Path.of(arguments[4]), Integer.MAX_VALUE, System.out);
        }
    }

    /** Returns after {@code count} checkpoints. */
    static void run(Namespace namespace, String mount, Checkpoints checkpoints, Path cursorFile, int count,
            PrintStream out) throws IOException {
        long cursor = Files.exists(cursorFile) ? Long.parseLong(Files.readString(cursorFile).strip()) : 0;
        try (Namespace.Watch watch = namespace.watch(mount, checkpoints.directory, cursor, WINDOW_EVENTS)) {
            save(cursorFile, watch.cursor());
            for (int seen = 0; seen < count;) {
                WatchEvent event = watch.next(PATIENCE_MILLIS);
                // A checkpoint appears by getting its name.
                if (event != null && event.kind() == WatchEvent.Kind.RENAMED_TO
                        && event.name().escaped().startsWith(Checkpoints.PREFIX)) {
                    Checkpoint checkpoint = checkpoints.read(event.inode());
                    out.println(event.name() + " has seen " + checkpoint.bytesSeen() + " bytes of version "
                            + checkpoint.dataset());
                    seen++;
                }
                save(cursorFile, watch.cursor());
            }
        }
    }

    private static void save(Path file, long cursor) throws IOException {
        Path written = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(written, Long.toString(cursor));
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
