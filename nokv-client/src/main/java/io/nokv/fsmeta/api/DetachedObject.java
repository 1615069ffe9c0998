package io.nokv.fsmeta.api;

import java.util.List;

/**
 * A grant, quota, snapshot schedule or source whose directory was deleted or moved to the trash.
 *
 * @param paths the known former paths of the directory, as escaped text. The path of {@code replacement} comes first
 * @param details the grantee, the limits, the numbers of snapshots, or the address
 * @param replacement a directory that is now at one of the paths and has no such object; 0 if there is none
 */
public record DetachedObject(String mount, OwnedKind kind, long directory, List<String> paths, String details,
        long replacement) {
    /** The kinds that can be detached. Their names are stored. The other kinds outlive their directories, or show the removal in their own state. */
    public static final List<OwnedKind> KINDS = List.of(OwnedKind.GRANT, OwnedKind.QUOTA, OwnedKind.SCHEDULE,
            OwnedKind.SOURCE);
}
