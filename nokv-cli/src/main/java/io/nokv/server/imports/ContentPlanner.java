package io.nokv.server.imports;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.server.posix.FileStatus;
import io.nokv.server.trees.FileContents;
import java.util.HexFormat;

/** The planner of content references. It removes those of files whose size has changed, and can record source paths as {@code file://} locations. */
final class ContentPlanner {
    private static final String UNESCAPED = "/-._~";

    private final FileContents stored;
    private final String mount;
    private final Tally tally;
    private final boolean recordsLocations;

    ContentPlanner(FileContents stored, String mount, Tally tally, boolean recordsLocations) {
        this.recordsLocations = recordsLocations;
        this.stored = stored;
        this.mount = mount;
        this.tally = tally;
    }

    /**
     * Plans the change of a file's content, and returns whether it needs one.
     *
     * @param inode negative for a file that the batch creates
     * @param storedSize the size of the file in the namespace
     */
    boolean update(long inode, long storedSize, SourceDirectory directory, FileName name, FileStatus status,
            ImportBatch batch) {
        if (status.type() != FileType.FILE || (!recordsLocations && storedSize == status.size())) {
            return false;
        }
        String location = uri(Bytes.concat(Bytes.concat(directory.path(), new byte[]{'/'}), name.bytes()));
        boolean records = recordsLocations && location.length() <= Content.MAX_LOCATION_BYTES;
        if (recordsLocations && !records) {
            tally.failed("the location of " + directory.shown(name) + " exceeds " + Content.MAX_LOCATION_BYTES
                    + " bytes and is not recorded");
        }
        Content before = inode < 0 ? null : stored.of(inode);
        boolean isLocated = before != null && before.location().equals(location);
        Content after;
        if (isLocated ? storedSize != status.size() : records) {
            after = Content.ofLocation(status.size(), location);
        } else if (FileContents.isOutdated(before, storedSize, status.size())) {
            after = Content.none(status.size());
        } else {
            return false;
        }
        batch.add(new Mutation.WriteContent(mount, inode, new ContentChange.Replace(after)), null);
        return true;
    }

    private static String uri(byte[] path) {
        StringBuilder out = new StringBuilder();
        for (byte b : path) {
            if (b > 0 && (Character.isLetterOrDigit(b) || UNESCAPED.indexOf(b) >= 0)) {
                out.append((char) b);
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return "file://" + out.toString().replaceAll("/(\\.?/)+", "/");
    }
}
