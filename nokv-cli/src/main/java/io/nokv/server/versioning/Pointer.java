package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.TreeDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

/**
 * The text file beside a tracked folder or file, which names one fixed snapshot. It is meant for Git, so it has no
 * secret, and its reader must not trust it.
 *
 * @param version distinguishes the snapshot from a later one that reuses its label; 0 for a merge
 * @param digest the {@link TreeDigest} of the version, or empty
 * @param within the directory above {@code dataset} that has the label, or empty if the dataset itself has it
 * @param merges the steps that lead from published versions to a merge
 */
public record Pointer(String mount, String dataset, boolean isFile, String label, long version, String digest,
        String within, List<MergeStep> merges) {
    public static final String SUFFIX = ".nokv";

    public VersionName name() {
        return new VersionName(label, version, digest);
    }

    /** Returns the directory that has the labels. */
    public String top() {
        return within.isEmpty() ? dataset : within;
    }

    public static Pointer read(Path file) throws IOException {
        try {
            return parse(FolderTarget.readText(file), file.toString());
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Parses the text of a pointer. {@code name} appears in errors. */
    public static Pointer parse(String text, String name) throws IOException {
        if (text.lines().anyMatch(line -> line.startsWith("<<<<<<<"))) {
            throw new IOException(name + " has a Git conflict; resolve it with nokv merge");
        }
        try {
            Map<String, String> values = FolderTarget.fields(text);
            String type = FolderTarget.required(values, "type");
            if (!List.of("file", "folder").contains(type)) {
                throw new IllegalArgumentException("the type " + type + " is unknown");
            }
            String within = values.getOrDefault("within", "");
            if (!within.isEmpty() && !FolderTarget.required(values, "dataset").startsWith(within + "/")) {
                throw new IllegalArgumentException("its dataset is not below " + within);
            }
            return new Pointer(FolderTarget.required(values, "mount"), FolderTarget.required(values, "dataset"),
                    type.equals("file"), FolderTarget.required(values, "label"),
                    Long.parseLong(FolderTarget.required(values, "version")), values.getOrDefault("digest", ""), within,
                    MergeStep.parse(values.getOrDefault("merge", "")));
        } catch (IllegalArgumentException e) {
            throw new IOException(name + " is no valid pointer: " + e.getMessage() + "; restore it from Git", e);
        }
    }

    /** Returns a pointer to another version of the same dataset. */
    public Pointer to(SnapshotInfo snapshot, String treeDigest) {
        return new Pointer(mount, dataset, isFile, snapshot.label(), snapshot.readVersion(), treeDigest, within,
                List.of());
    }

    /** Returns a pointer to the result of the last of some merges. */
    Pointer to(List<MergeStep> steps) throws IOException {
        VersionName result = steps.getLast().result();
        Pointer merged = new Pointer(mount, dataset, isFile, result.label(), 0, result.digest(), within, steps);
        if (merged.text().getBytes(UTF_8).length > FolderTarget.MAX_BYTES) {
            throw new IOException("a pointer cannot describe " + steps.size()
                    + " unpublished merges; finish this one with nokv merge --label LABEL");
        }
        return merged;
    }

    public Pointer withType(boolean namesFile) {
        return new Pointer(mount, dataset, namesFile, label, version, digest, within, merges);
    }

    public boolean names(SnapshotInfo snapshot) {
        return name().names(snapshot);
    }

    public boolean hasDatasetOf(Pointer other) {
        return mount.equals(other.mount) && dataset.equals(other.dataset) && isFile == other.isFile
                && within.equals(other.within);
    }

    public String text() {
        return "# Commit this file to Git. nokv pull fetches the version that it names.\n"
                + FolderTarget.line("type", isFile ? "file" : "folder") + FolderTarget.line("mount", mount)
                + FolderTarget.line("dataset", dataset) + FolderTarget.line("within", within)
                + FolderTarget.line("label", label)
                + FolderTarget.line("version", Long.toString(version)) + FolderTarget.line("digest", digest)
                + FolderTarget.line("merge", MergeStep.text(merges));
    }

    /** Replaces a file atomically and durably. */
    public void write(Path file) throws IOException {
        Path partial = file.resolveSibling(FolderState.PREFIX + "." + FileTree.fingerprint(file.toString()));
        Files.deleteIfExists(partial);
        Files.writeString(partial, text(), StandardOpenOption.CREATE_NEW);
        StateFile.sync(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        StateFile.sync(file.resolveSibling("."));
    }
}
