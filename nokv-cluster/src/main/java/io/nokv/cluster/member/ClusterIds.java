package io.nokv.cluster.member;

import io.nokv.base.codec.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ids of clusters. A founded cluster has 16 hexadecimal digits. A recovered one has {@code ORIGIN.GENERATION.RANDOM}, so that a node can see from
 * the id alone that its own cluster was replaced.
 */
public final class ClusterIds {
    private static final Pattern ID = Pattern.compile("([^.]+)(?:\\.([0-9]{1,9})\\.[^.]+)?");
    private static final int ID_BYTES = 8;

    private ClusterIds() {}

    /** Returns the id that every founder derives from the data directories of all founders, by node id. */
    static String ofFounders(SortedMap<Long, String> directories) {
        return digest(String.join(",", directories.values()).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the id that every node derives from the index of a backup and the addresses of the members. */
    public static String restoredFrom(byte[] index, SortedMap<Long, String> members) {
        return digest(Bytes.concat(index, members.toString().getBytes(StandardCharsets.UTF_8)));
    }

    private static String digest(byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            return HexFormat.of().formatHex(digest, 0, ID_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "SHA-256 is not available in this Java runtime; check its security providers", e);
        }
    }

    /** Returns the id of a cluster that is recovered from a node of the cluster {@code lost}. */
    public static String recoveredFrom(String lost, long random) {
        Matcher id = ID.matcher(lost);
        String digits = HexFormat.of().toHexDigits(random);
        return id.matches() ? id.group(1) + "." + (generation(id) + 1) + "." + digits : digits;
    }

    /** Returns whether the cluster {@code newer} was recovered from the cluster {@code older}, directly or not. */
    public static boolean replaces(String newer, String older) {
        Matcher left = ID.matcher(newer);
        Matcher right = ID.matcher(older);
        return left.matches() && right.matches() && left.group(1).equals(right.group(1))
                && generation(left) > generation(right);
    }

    /** Returns whether both ids are known and differ. */
    public static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    private static int generation(Matcher id) {
        return id.group(2) == null ? 0 : Integer.parseInt(id.group(2));
    }
}
