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

/** Gives files their path in the source as a {@code file://} location. */
final class LocationPlanner {
    private static final String UNESCAPED = "/-._~";

    private final FileContents stored;
    private final String mount;
    private final Tally tally;

    LocationPlanner(FileContents stored, String mount, Tally tally) {
        this.stored = stored;
        this.mount = mount;
        this.tally = tally;
    }

    /**
     * Sets the location unless the file has it already, and returns whether it did.
     *
     * @param inode negative for a file that the batch creates
     */
    boolean update(long inode, SourceDirectory directory, FileName name, FileStatus status, ImportBatch batch) {
        if (status.type() != FileType.FILE) {
            return false;
        }
        String location = uri(Bytes.concat(Bytes.concat(directory.path(), new byte[]{'/'}), name.bytes()));
        if (location.length() > Content.MAX_LOCATION_BYTES) {
            tally.failed("the location of " + directory.shown(name) + " exceeds " + Content.MAX_LOCATION_BYTES
                    + " bytes and is not recorded");
            return false;
        }
        Content before = inode < 0 ? null : stored.of(inode);
        if (before != null && before.location().equals(location)) {
            return false;
        }
        batch.add(new Mutation.WriteContent(mount, inode,
                new ContentChange.Replace(Content.ofLocation(status.size(), location))), null);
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
