package io.nokv.sql.change;

import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.sql.change.UserChanges.Place;
import io.nokv.sql.exec.NamespacePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directories that the names in one REVOKE mean. A grant on a removed directory still gives access to its earlier versions. */
final class RevokedDirectories {
    private static final Pattern INODE = Pattern.compile("(?:([^:/]+):)?([0-9]{1,18})");

    private final LocalNamespace namespace;
    private final String defaultMount;
    private final List<String> grantees;
    /** The grantees' grants on removed directories, by mount. */
    private final Map<String, List<DetachedObject>> detached = new TreeMap<>();
    /** Notices about the granted directories that had one of the paths before a rename. */
    private final List<Map.Entry<Place, String>> renamed = new ArrayList<>();

    RevokedDirectories(LocalNamespace namespace, String defaultMount, List<String> grantees) {
        this.namespace = namespace;
        this.defaultMount = defaultMount;
        this.grantees = grantees;
    }

    /** Resolves a path or an inode number. Fails if a path means neither an existing directory nor a removed one with a grant. */
    List<Place> resolve(String text) {
        Matcher number = INODE.matcher(text);
        if (number.matches()) {
            return List.of(new Place(Objects.requireNonNullElse(number.group(1), defaultMount),
                    Long.parseLong(number.group(2))));
        }
        NamespacePath path = NamespacePath.parse(text, defaultMount);
        List<DetachedObject> grants = detached.computeIfAbsent(path.mount(),
                mount -> namespace.detachedObjects(mount).stream()
                        .filter(one -> one.kind() == OwnedKind.GRANT && grantees.contains(one.details())).toList());
        Set<Long> directories = new TreeSet<>();
        try (NamespaceView view = namespace.view(0)) {
            Long current = find(path, view.version());
            String real = current == null ? path.base() : NameEscapes.escape(view.pathOf(path.mount(), current));
            List<Map.Entry<String, Long>> others = otherGrants(path.mount(), current);
            Set<Long> earlier = grants.isEmpty() && others.isEmpty() ? Set.of() : inKeptVersions(path);
            grants.stream()
                    .filter(grant -> grant.paths().contains(path.base()) || grant.paths().contains(real)
                            || earlier.contains(grant.directory()))
                    .forEach(grant -> directories.add(grant.directory()));
            for (Map.Entry<String, Long> other : others) {
                long directory = other.getValue();
                if (earlier.contains(directory) && !directories.contains(directory)) {
                    renamed.add(Map.entry(new Place(path.mount(), directory), other.getKey() + " keeps a grant on "
                            + NameEscapes.escape(view.pathOf(path.mount(), directory)) + ", and can still read it as "
                            + text
                            + " in earlier versions; revoke that grant too if it no longer applies"));
                }
            }
            namespace.users().boundGrants().stream()
                    .filter(bound -> grantees.contains(bound.grantee()) && bound.grant().mount().equals(path.mount())
                            && (bound.path().equals(path.base()) || bound.path().equals(real)))
                    .forEach(bound -> directories.add(bound.grant().directory()));
            if (current != null || directories.isEmpty()) {
                directories.add(path.directory(view).inode());
            }
        }
        return directories.stream().map(directory -> new Place(path.mount(), directory)).toList();
    }

    /** Returns the grantee and the directory of each grant on a directory other than {@code current}. */
    private List<Map.Entry<String, Long>> otherGrants(String mount, @Nullable Long current) {
        return grantees.stream().map(namespace.users()::find).filter(Objects::nonNull)
                .flatMap(user -> user.grants().stream().filter(grant -> grant.mount().equals(mount) && !grant.isWhole())
                        .map(grant -> Map.entry(user.name(), grant.directory())))
                .filter(grant -> !grant.getValue().equals(current)).toList();
    }

    /** Returns a notice for each remaining grant on a renamed directory that has one of the resolved paths in a snapshot or in the base of a draft. */
    List<String> renamedNotices(List<Place> revoked) {
        return renamed.stream().filter(notice -> !revoked.contains(notice.getKey())
                && !revoked.contains(new Place(notice.getKey().mount(), Namespace.ROOT_INODE))).map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the directories that the path has in snapshots and in the bases of drafts. */
    private Set<Long> inKeptVersions(NamespacePath path) {
        return Stream.concat(namespace.snapshots(path.mount()).stream().map(SnapshotInfo::readVersion),
                namespace.drafts().list(path.mount()).stream().map(DraftInfo::baseVersion)).distinct()
                .map(version -> find(path, version)).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    private @Nullable Long find(NamespacePath path, long version) {
        try (NamespaceView view = namespace.view(version)) {
            return path.directory(view).inode();
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS, VERSION_TOO_OLD -> null;
                default -> throw e;
            };
        }
    }

    /** Returns a grant on a removed directory that a grantee keeps in one of the mounts of the resolved paths. */
    Optional<DetachedObject> remaining(List<Place> revoked) {
        return detached.values().stream().flatMap(List::stream)
                .filter(grant -> !revoked.contains(new Place(grant.mount(), grant.directory()))
                        && !revoked.contains(new Place(grant.mount(), Namespace.ROOT_INODE)))
                .findFirst();
    }
}
