package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The merge of the versions that three pointers name. The server computes it, and publishes nothing. */
public final class PointerMerge {
    /** A pointer with its version. */
    public record Side(Pointer pointer, SnapshotInfo version) {}

    private final Dataset dataset;
    private final Transfers transfers;
    private final Side base;
    private final Side ours;
    private final Side theirs;

    public PointerMerge(Dataset dataset, Transfers transfers, Side base, Side ours, Side theirs) {
        this.dataset = dataset;
        this.transfers = transfers;
        this.base = base;
        this.ours = ours;
        this.theirs = theirs;
    }

    /**
     * Returns the merged version, with a pointer from which every reader can compute it.
     *
     * @param resolved the paths for which the user supplies the result. The version has our state there, or that of the winner
     * @throws IOException if there is another conflict, and no winner
     */
    public Side run(Winner chosen, Set<String> resolved) throws IOException {
        Side unchanged = ours.version.equals(theirs.version) || theirs.version.equals(base.version)
                ? ours
                : ours.version.equals(base.version) ? theirs : null;
        if (unchanged != null) {
            return unchanged;
        }
        transfers.listener.phase("merging " + dataset.path(), 0);
        Winner winner = chosen;
        VersionMerge.Result result = dataset.merge(base.version, ours.version, theirs.version, winner);
        if (result.version() == null) {
            requireResolved(result, resolved);
            winner = Winner.ORIGIN;
            result = dataset.merge(base.version, ours.version, theirs.version, winner);
        }
        result.notices().forEach(transfers.listener::notice);
        result.warnings().forEach(warning -> transfers.listener.warn(WarningCode.MERGE_RESULT, warning));
        Set<MergeStep> steps = new LinkedHashSet<>();
        Stream.of(base, ours, theirs).filter(side -> side.version.isTrial())
                .forEach(side -> steps.addAll(side.pointer.merges()));
        steps.add(MergeStep.of(ours.pointer.dataset(), base.pointer.name(), ours.pointer.name(), theirs.pointer.name(),
                winner, result.digest()));
        return new Side(ours.pointer.to(List.copyOf(steps)), Objects.requireNonNull(result.version()));
    }

    private void requireResolved(VersionMerge.Result result, Set<String> resolved) throws IOException {
        List<String> open = result.conflicts().stream().filter(one -> !resolved.contains(one.path()))
                .map(one -> one.path() + (one.detail().isEmpty() ? "" : " (" + one.detail() + ")")).toList();
        long unlisted = result.conflictCount() - result.conflicts().size();
        if (!open.isEmpty() || unlisted > 0) {
            throw new IOException(ours.pointer.label() + " and " + theirs.pointer.label() + " conflict at "
                    + Report.sample(open, open.size() + unlisted)
                    + "; choose a side for these paths with nokv merge --winner ours or --winner theirs. To combine a file yourself, get its three"
                    + " versions with nokv merge --extract PATH, edit it in the folder, and run nokv merge --resolved PATH");
        }
    }

    /** Writes the versions of a file into a directory, and returns their paths. A side that lacks the file gets an empty one, as in Git. */
    public List<Path> extract(String file, Path directory) throws IOException {
        List<Path> copies = new ArrayList<>();
        boolean isFound = false;
        for (Map.Entry<String, Side> side : List.of(Map.entry("ours", ours), Map.entry("base", base),
                Map.entry("theirs", theirs))) {
            Path copy = directory.resolve(side.getKey()).resolve(file);
            Files.createDirectories(copy.getParent());
            StoredTree tree = dataset.list(side.getValue().version, new FolderRecord());
            try (OutputStream out = Files.newOutputStream(copy)) {
                if (tree.items.getOrDefault(file, Item.SPECIAL).isFile()) {
                    tree.copy(file, out, transfers.listener::advance);
                    isFound = true;
                }
            }
            copies.add(copy);
        }
        if (!isFound) {
            throw new IOException("no side of the merge has a file " + file + "; name a path that nokv merge lists");
        }
        return copies;
    }
}
