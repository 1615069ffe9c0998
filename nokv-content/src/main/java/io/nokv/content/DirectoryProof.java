package io.nokv.content;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** The means by which a client and a server find out whether the same path is the same directory for both. */
public final class DirectoryProof {
    /** The end of the name of the directory that has a project's blob stores. */
    public static final String PROJECT_SUFFIX = "-blobs";
    private static final String CHALLENGE_PREFIX = "probe.";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private DirectoryProof() {}

    /** Returns whether a store has the path that it gets beside a data directory. Each copy of the project has such a store. */
    public static boolean isOfProject(String store, String owner) {
        return store.startsWith("/") && store.endsWith(PROJECT_SUFFIX + "/" + owner);
    }

    /** Returns a text that identifies a directory on a running Linux kernel, or an empty one. Comparing it needs no write, so it works on a full disk. */
    public static String id(Path directory) {
        try {
            Map<String, Object> file = Files.readAttributes(directory, "unix:dev,ino");
            return Files.readAllLines(BOOT_ID).get(0) + ":" + file.get("dev") + ":" + file.get("ino");
        } catch (IOException | UnsupportedOperationException e) {
            return "";
        }
    }

    /** Creates a file that no earlier copy of the directory has. The caller deletes it. */
    public static Path createChallenge(Path directory) throws IOException {
        return Files.createFile(directory.resolve(CHALLENGE_PREFIX + UUID.randomUUID()));
    }

    static boolean hasChallenge(Path directory, String name) {
        return name.matches(Pattern.quote(CHALLENGE_PREFIX) + "[0-9a-f-]+") && Files.exists(directory.resolve(name));
    }
}
