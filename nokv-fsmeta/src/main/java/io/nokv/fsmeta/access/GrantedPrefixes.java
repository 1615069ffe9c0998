package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SourcePaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The real paths for a user whose grants are below the target of a source. The source's address is hidden from that
 * user. If the source was imported at its own path, the real paths equal the paths, and so reveal nothing.
 */
final class GrantedPrefixes {
    private GrantedPrefixes() {}

    /** Implements {@link SourcePaths.Restricted#grantedPrefixes}. The prefixes have no host. */
    static List<SourcePaths.Prefix> list(LocalNamespace all, Rights rights, String mount, long version) {
        Set<Long> granted = rights.requireRead(mount);
        if (granted == null) {
            return List.of();
        }
        try (NamespaceView view = all.view(version)) {
            SubtreeView part = new SubtreeView(view, mount, granted, rights);
            Map<String, List<Import>> hidden = new HashMap<>();
            for (Import source : all.sources().imports(mount, view.version())) {
                String real = source.realPath();
                if (real != null && source.number() != 0 && !part.has(source.directory()) && NameEscapes
                        .escape(view.pathOf(mount, source.directory())).equals(real.isEmpty() ? "/" : real)) {
                    hidden.computeIfAbsent(real, _ -> new ArrayList<>()).add(source);
                }
            }
            List<SourcePaths.Prefix> prefixes = new ArrayList<>();
            if (!hidden.isEmpty()) {
                part.visiblePaths(view.pathsOf(mount, granted)).forEach((directory, bytes) -> {
                    String path = NameEscapes.escape(bytes);
                    sourcesAbove(view, mount, directory, path, hidden)
                            .forEach(source -> prefixes.add(new SourcePaths.Prefix(source.number(), path, path, "")));
                });
            }
            return List.copyOf(prefixes);
        }
    }

    /** Returns the sources whose targets lead to a directory through confirmed directories only. */
    private static List<Import> sourcesAbove(NamespaceView view, String mount, long directory, String path,
            Map<String, List<Import>> byTarget) {
        List<Import> found = new ArrayList<>();
        long inode = directory;
        for (String at = path.equals("/") ? "" : path; !at.isEmpty();) {
            at = at.substring(0, at.lastIndexOf('/'));
            inode = view.parentOfExisting(mount, inode);
            if (!at.isEmpty() && (inode == 0 || view.getAttr(mount, inode).facts().isUnconfirmed())) {
                break;
            }
            found.addAll(byTarget.getOrDefault(at, List.of()));
        }
        return found;
    }
}
