package io.nokv.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that records as which node a restore has written a data directory. Two directories that were restored as the
 * same node come from separate restores. Format 8 lacks the file, and starts the directory's id with {@code NODE-}.
 *
 * <p>The fact is not a field of {@link NodeIdentity}, because the commands of earlier releases read that file, and
 * reject unknown fields.
 */
public final class RestoreFile {
    static final String FILE = "nokv.restored";
    private static final Pattern CONTENT = Pattern.compile("directory=(\\S+)\nnode=(\\d{1,18})\n");
    private static final Pattern ID_IN_FORMAT_8 = Pattern.compile("(\\d{1,18})-.*");

    private RestoreFile() {}

    /** Gives a restored directory a new identity, and records the restore. */
    public static void writeWithIdentity(Vfs files, long random, long node, String cluster, Map<Long, String> members) {
        String directory = HexFormat.of().toHexDigits(random);
        write(files, directory, node);
        NodeIdentity.restored(directory, node, cluster, members).write(files);
    }

    static void write(Vfs files, String directory, long node) {
        VfsIo.replace(files, "", FILE, ("directory=" + directory + "\nnode=" + node + "\n").getBytes(UTF_8));
    }

    /**
     * Returns the node that the file records for the directory with this id, or 0.
     *
     * @throws NokvException CORRUPTION if the file is damaged
     */
    static long read(Vfs files, String directory) {
        if (!files.exists(FILE)) {
            return 0;
        }
        Matcher content = CONTENT.matcher(new String(VfsIo.readAll(files, FILE), UTF_8));
        if (!content.matches()) {
            throw new NokvException(FailureCode.CORRUPTION, "the file " + FILE + " of this node is damaged; remove the"
                    + " node from the cluster, and add it with an empty data directory");
        }
        return content.group(1).equals(directory) ? Long.parseLong(content.group(2)) : 0;
    }

    /** Returns the recorded node, or else the one that a restore of format 8 has put into the id, or else 0. */
    static long restoredNode(String directory, long recorded) {
        if (recorded != 0) {
            return recorded;
        }
        Matcher id = ID_IN_FORMAT_8.matcher(directory);
        return id.matches() ? Long.parseLong(id.group(1)) : 0;
    }
}
