package io.nokv.server.backup;

import io.nokv.fsmeta.api.DatabaseCopy;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * A file of a store in a backup.
 *
 * @param name in the store
 * @param checksum CRC32C of all its bytes
 */
record Part(String name, long bytes, int checksum) {
    static Part of(DatabaseCopy.File file) {
        return new Part(file.name(), file.bytes(), file.checksum());
    }

    /** Returns the part that is named after the SHA-256 of its content. */
    static Part ofContent(byte[] content, String suffix) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        try {
            return new Part(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, 16)
                    + suffix, content.length, (int) checksum.getValue());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "SHA-256 is not available in this Java runtime; check its security providers", e);
        }
    }

    /** Reverses {@link #file} for a part that {@link #ofContent} has named. */
    static Part ofFile(String file) {
        String[] fields = file.split("[-.]", -1);
        return new Part(fields[0] + "." + fields[3], Long.parseLong(fields[1]), HexFormat.fromHexDigits(fields[2]));
    }

    /** The name under which it lies with the parts of all backups. */
    String file() {
        int dot = name.lastIndexOf('.');
        int end = dot < 0 ? name.length() : dot;
        return name.substring(0, end) + "-" + bytes + "-" + hex(checksum) + name.substring(end);
    }

    static String hex(int checksum) {
        return HexFormat.of().toHexDigits(checksum);
    }
}
