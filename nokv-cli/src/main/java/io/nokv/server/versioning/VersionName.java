package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.SnapshotInfo;
import java.net.URLDecoder;
import java.net.URLEncoder;

/**
 * The reference to one version of a dataset, as a pointer has it.
 *
 * @param version distinguishes the snapshot from a later one that reuses its label; 0 for a merge, which has no number before it is published
 * @param digest the {@link TreeDigest} of the version, or empty
 */
public record VersionName(String label, long version, String digest) {
    public boolean isMerge() {
        return version == 0;
    }

    public boolean names(SnapshotInfo snapshot) {
        return snapshot.readVersion() == version && snapshot.label().equals(label);
    }

    String text() {
        return URLEncoder.encode(label, UTF_8) + "@" + version + "@" + digest;
    }

    static VersionName parse(String text) {
        String[] parts = text.split("@", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("'" + text + "' names no version");
        }
        return new VersionName(URLDecoder.decode(parts[0], UTF_8), Long.parseLong(parts[1]), parts[2]);
    }
}
