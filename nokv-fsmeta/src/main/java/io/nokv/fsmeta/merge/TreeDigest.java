package io.nokv.fsmeta.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileType;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SortedMap;

/**
 * The SHA-256 of a tree's paths, types, executable bits and bytes. The Python package computes the same.
 *
 * <p>The input has one record for each entry, in the order of the paths' UTF-8 bytes. A record is a letter, the path, a
 * NUL, and the SHA-256 of a file's bytes or of a symlink's target. The letter is {@code d} for a directory, {@code f}
 * for a file, {@code x} for an executable file, and {@code l} for a symlink.
 */
public final class TreeDigest {
    private TreeDigest() {}

    /** Returns the digest of a listing, or the empty text if the digest of a file is unknown. */
    public static String of(SortedMap<String, Item> items) {
        @SuppressWarnings("ArrayRecordComponent") // Never compared.
        record Line(byte[] path, Item item) {}
        MessageDigest sha = Digest.sha256();
        ByteBuffer bytes = ByteBuffer.allocate(4 * Long.BYTES);
        // The order of Java's texts differs only for rare characters, so the sort needs one pass.
        for (Line line : items.entrySet().stream()
                .map(entry -> new Line(entry.getKey().getBytes(UTF_8), entry.getValue()))
                .sorted(Comparator.comparing(Line::path, Arrays::compareUnsigned)).toList()) {
            Item item = line.item;
            if (item.lacksDigest()) {
                return "";
            }
            sha.update((byte) (Item.isDirectory(item) ? 'd' : !item.isFile() ? 'l' : item.isExecutable() ? 'x' : 'f'));
            sha.update(line.path);
            sha.update((byte) 0);
            Digest digest = item.type() == FileType.SYMLINK ? Digest.ofText(item.target()) : item.digest();
            if (digest != null) {
                sha.update(bytes.clear().putLong(digest.a()).putLong(digest.b()).putLong(digest.c()).putLong(digest.d())
                        .flip());
            }
        }
        return Digest.of(sha.digest()).checksum();
    }
}
