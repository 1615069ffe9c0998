package io.nokv.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@value #FILE}, which keeps earlier releases out of a data directory. It is raised before the directory
 * gets any row of a later format. A backup records its text as the layout.
 */
public record FormatMark(int format, boolean isNode) {
    public static final String FILE = "nokv.format";
    private static final Pattern TEXT = Pattern.compile("nokv ([1-9][0-9]{0,3})( node)?\n?");

    /** Returns the mark with this text, or null if this release does not support it. */
    public static @Nullable FormatMark parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches() && Integer.parseInt(parts.group(1)) <= StorageFormat.NEWEST
                ? new FormatMark(Integer.parseInt(parts.group(1)), parts.group(2) != null)
                : null;
    }

    /** Returns the text of a directory's mark, even if this release does not support it. */
    public static String readText(Vfs directory) {
        return new String(VfsIo.readAll(directory, FILE), UTF_8);
    }

    /** Reads the mark of a directory. Throws UNSUPPORTED_VERSION if this release does not support it. */
    public static FormatMark read(Vfs directory) {
        String text = readText(directory);
        FormatMark mark = parse(text);
        if (mark == null) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "the data directory has a format that this release does not support: " + text.strip());
        }
        return mark;
    }

    /** Returns whether a directory has a mark with the newest format. */
    static boolean isNewest(Vfs directory) {
        return directory.exists(FILE) && read(directory).format == StorageFormat.NEWEST;
    }

    /** Returns the mark that the data has once this release has opened it, as a node or as a single server. */
    public FormatMark migrated(boolean asNode) {
        return new FormatMark(Math.max(format, StorageFormat.OLDEST), asNode);
    }

    /** Replaces the mark of a directory atomically and durably. */
    public void write(Vfs directory) {
        VfsIo.replace(directory, "", FILE, (text() + "\n").getBytes(UTF_8));
    }

    public String text() {
        return "nokv " + format + (isNode ? " node" : "");
    }
}
