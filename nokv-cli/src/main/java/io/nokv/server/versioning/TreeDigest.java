package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The SHA-256 of a tree's paths, types, executable bits and bytes. The Python package computes the same.
 *
 * <p>The input has one record for each entry, in the order of the paths' UTF-8 bytes. A record is a letter, the path, a
 * NUL, and the SHA-256 of a file's bytes or of a symlink's target. The letter is {@code d} for a directory, {@code f}
 * for a file, {@code x} for an executable file, and {@code l} for a symlink.
 */
final class TreeDigest {
    private TreeDigest() {}

    /** Returns the digest of a version with its skipped entries, or the empty text if the digest of a file is unknown. */
    static String of(StoredTree tree) {
        if (tree.skippedItems.isEmpty()) {
            return of(tree.items);
        }
        NavigableMap<String, Item> all = new TreeMap<>(tree.items);
        all.putAll(tree.skippedItems);
        tree.skippedItems.forEach((path, item) -> {
            if (item.type() == Item.SPECIAL.type()) {
                RelativePaths.removeTree(all, path);
            }
        });
        return of(all);
    }

    static String of(SortedMap<String, Item> items) {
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

    /** Returns a label of a dataset whose tree has a digest, or null. It tries the label {@code likely} first, and then the newest. */
    static @Nullable SnapshotInfo find(Dataset dataset, String digest, String likely, Transfers transfers)
            throws IOException {
        FolderRecord known = new FolderRecord();
        for (SnapshotInfo label : dataset.versions().stream()
                .sorted(Comparator.comparing(one -> !one.label().equals(likely))).toList()) {
            StoredTree tree = dataset.list(label, known);
            tree.hash((_, _) -> true, transfers);
            if (of(tree).equals(digest)) {
                return label;
            }
            known = FolderRecord.ofListing(tree);
        }
        return null;
    }
}
