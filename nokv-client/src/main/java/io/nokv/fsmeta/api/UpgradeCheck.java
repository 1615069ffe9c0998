package io.nokv.fsmeta.api;

import java.util.List;

/**
 * A page of the entries that other logins lose when the finalization of an upgrade turns on private files.
 *
 * @param next the inode at which the next page starts, or 0 after the last page. A page before the last can be empty
 */
public record UpgradeCheck(List<LostEntry> entries, long next) {
    /**
     * An entry that other logins would lose.
     *
     * @param path the {@linkplain NameEscapes escaped} path of one of the inode's names
     */
    public record LostEntry(String path, String creator) {}
}
