package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The versions from which a new version of a tracked dataset is made.
 *
 * @param named the labels and trials that the request names. The first one has the tree to which the edits apply
 */
record VersionParents(List<SnapshotInfo> named) {
    static VersionParents of(NamespaceReads reads, long directory, Lineage lineage) {
        List<SnapshotInfo> versions = Snapshots.ofDataset(reads, directory, true);
        return new VersionParents(lineage.parents().stream().map(
                version -> find(versions, version,
                        version.equals(lineage.parents().getFirst()) ? lineage.parentDirectory() : null))
                .toList());
    }

    /** Returns the one of a dataset's versions that has a number and, unless it is null, a root. */
    static SnapshotInfo find(List<SnapshotInfo> versions, long version, @Nullable Long root) {
        return versions.stream()
                .filter(one -> one.readVersion() == version && (root == null || one.rootInode() == root))
                .findFirst().orElseThrow(() -> new NamespaceException(Reason.SNAPSHOT_NOT_FOUND, "the parent " + version
                        + " is no fixed snapshot of the dataset, or was retired; choose another parent"));
    }

    @Nullable
    SnapshotInfo first() {
        return named.isEmpty() ? null : named.getFirst();
    }

    /** Returns the parents to store. A trial expires, so its own parents take its place. */
    List<Long> published() {
        return named.stream().flatMap(one -> one.isTrial() ? parentsOf(one) : Stream.of(one.readVersion())).distinct()
                .limit(Lineage.MAX_PARENTS).toList();
    }

    static Stream<Long> parentsOf(SnapshotInfo version) {
        return Stream.ofNullable(Objects.requireNonNull(version.fixed()).parents()).flatMap(List::stream);
    }
}
