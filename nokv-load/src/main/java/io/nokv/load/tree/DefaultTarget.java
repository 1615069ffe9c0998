package io.nokv.load.tree;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStep;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The target of an import that names none: the directory that the source has already, and otherwise its own path. */
public record DefaultTarget(Namespace namespace, String mount, ScanOrigin origin) {
    /**
     * Returns the escaped path of the target. A subdirectory of a recorded source has its place in that source's target.
     *
     * @throws NamespaceException INVALID_ARGUMENT if the source has several targets, and none is its own path
     */
    public String find(String ownPath) {
        List<Import> sources = sources();
        SortedSet<String> targets = nearestTargets(sources, origin.address());
        if (targets.isEmpty()) {
            targets = nearestTargets(sources, origin.alias());
        }
        if (targets.isEmpty() || targets.contains(ownPath)) {
            return ownPath;
        } else if (targets.size() > 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, origin.address() + " is indexed in "
                    + String.join(" and in ", targets) + "; choose one with --path");
        }
        return targets.getFirst();
    }

    /** Returns the places of the scan in the nearest sources at or above one of its addresses. */
    private SortedSet<String> nearestTargets(List<Import> sources, String own) {
        TreeMap<Integer, SortedSet<String>> byDistance = new TreeMap<>();
        for (Import source : sources) {
            String address = ScanOrigin.withoutHost(source.address());
            if (source.kind() == Import.Kind.LOAD || !address.endsWith("/") || !own.startsWith(address)) {
                continue;
            }
            String below = own.substring(address.length());
            // A symlink inside a source leads to another place, or out of the source.
            if (origin.address().endsWith("/" + below)
                    && isContinued(source, below.isEmpty() ? origin : originOf(address))) {
                pathOf(source.directory())
                        .ifPresent(target -> byDistance.computeIfAbsent(below.length(), _ -> new TreeSet<>())
                                .add((target + "/" + below).replaceFirst("(?<=.)/$", "")));
            }
        }
        return byDistance.isEmpty() ? new TreeSet<>() : byDistance.firstEntry().getValue();
    }

    private List<Import> sources() {
        try {
            return namespace.sources().imports(mount, 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return List.of();
        }
    }

    private ScanOrigin originOf(String ancestor) {
        return new ScanOrigin(ancestor, "", origin.host(), origin.instance(), ScanOrigin.NO_TOP, false);
    }

    /** Returns whether a scan would continue a source. Only the server can compare the hosts and the identities. */
    private boolean isContinued(Import source, ScanOrigin scan) {
        try {
            ScanStep step = scan.standingAlone().begin(Import.Kind.IMPORT, LoadOptions.DEFAULTS.asDryRun(),
                    ScanExclusions.NONE);
            return namespace.sources().scan(mount, source.directory(), step).owners().own() == source.number();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.ALREADY_EXISTS && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the path of a directory, which is empty for the root. It returns none if the directory has been removed meanwhile. */
    private Optional<String> pathOf(long directory) {
        Deque<String> names = new ArrayDeque<>();
        for (long at = directory; at != Namespace.ROOT_INODE;) {
            Entry entry = namespace.lookupInode(mount, at, 0);
            if (entry.name() == null || names.size() > NamespaceLimits.MAX_PATH_COMPONENTS) {
                return Optional.empty();
            }
            names.push("/" + entry.name().escaped());
            at = entry.parent();
        }
        return Optional.of(String.join("", names));
    }
}
