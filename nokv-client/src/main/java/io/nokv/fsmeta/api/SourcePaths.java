package io.nokv.fsmeta.api;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The real paths of the indexed entries of one mount at one version, read with the rights of the view's user. It is internal to NoKV, and no stable API.
 * Used by one thread.
 */
public final class SourcePaths {
    private static final int MAX_CACHED_DIRECTORIES = 4_096;

    /**
     * The place of an entry in its source.
     *
     * @param path an escaped absolute path, or the URL of an object
     * @param host the machine on which the path is valid; empty for an object
     */
    public record Place(String path, String host) {}

    /** A source whose address the user may see. Neither path ends with a slash. */
    private record Origin(String target, String realPath, String host) {}

    private final NamespaceView view;
    private final String mount;
    private final Map<Long, Origin> origins = new HashMap<>();
    /** Whether the directory at a path is where a scan has found it. */
    private final Map<String, Boolean> confirmed = new HashMap<>();

    public SourcePaths(Sources sources, NamespaceView view, String mount) {
        this.view = view;
        this.mount = mount;
        for (Import source : sources.imports(mount, view.version())) {
            String realPath = source.realPath();
            if (realPath != null && source.number() != 0) {
                String target = NameEscapes.escape(view.pathOf(mount, source.directory()));
                origins.put(source.number(), new Origin(target.equals("/") ? "" : target, realPath, source.host()));
            }
        }
    }

    /**
     * Returns the place of one name of an inode, or null unless a visible source has shown the entry at that path.
     *
     * @param path the escaped path in the mount, without symlinks
     */
    public @Nullable Place of(long inode, String path) {
        try {
            Origin origin = origins.isEmpty() ? null : originOf(view.getAttr(mount, inode), path);
            if (origin == null) {
                return null;
            }
            String real = origin.realPath + (path.equals("/") ? "" : path.substring(origin.target.length()));
            return new Place(real.isEmpty() ? "/" : real, origin.host);
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, PERMISSION_DENIED, NOT_A_DIRECTORY, INVALID_NAME, NAME_TOO_LONG, PATH_TOO_LONG -> null;
                default -> throw e;
            };
        }
    }

    private @Nullable Origin originOf(Attributes entry, String path) {
        Origin origin = origins.get(entry.facts().source());
        if (origin == null || entry.facts().isUnconfirmed() || !(path + "/").startsWith(origin.target + "/")) {
            return null;
        }
        // A bucket has no hard links, so they were made in NoKV.
        if (!entry.isDirectory() && entry.linkCount() > 1 && entry.facts().ctimeNs() == 0) {
            return null;
        }
        return isConfirmed(path.substring(0, path.lastIndexOf('/')), origin.target.length()) ? origin : null;
    }

    /** Returns whether a directory and its ancestors up to the source's target are all confirmed. */
    private boolean isConfirmed(String directory, int targetLength) {
        if (confirmed.size() > MAX_CACHED_DIRECTORIES) {
            confirmed.clear();
        }
        for (String at = directory; !at.isEmpty()
                && at.length() >= targetLength; at = at.substring(0, at.lastIndexOf('/'))) {
            if (!confirmed.computeIfAbsent(at, path -> !view.lookupPath(mount, NameEscapes.unescape(path), false)
                    .attributes().facts().isUnconfirmed())) {
                return false;
            }
        }
        return true;
    }
}
