package io.nokv.server.versioning;

import io.nokv.fsmeta.api.SnapshotInfo;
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
 * @param version distinguishes the snapshot from a later one that reuses its label
 */
public record Pointer(String mount, String dataset, boolean isFile, String label, long version) {
    public static final String SUFFIX = ".nokv";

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
            return new Pointer(FolderTarget.required(values, "mount"), FolderTarget.required(values, "dataset"),
                    type.equals("file"), FolderTarget.required(values, "label"),
                    Long.parseLong(FolderTarget.required(values, "version")));
        } catch (IllegalArgumentException e) {
            throw new IOException(name + " is no valid pointer: " + e.getMessage() + "; restore it from Git", e);
        }
    }

    /** Returns a pointer to another version of the same dataset. */
    public Pointer to(SnapshotInfo snapshot) {
        return new Pointer(mount, dataset, isFile, snapshot.label(), snapshot.readVersion());
    }

    public Pointer withType(boolean namesFile) {
        return new Pointer(mount, dataset, namesFile, label, version);
    }

    public boolean hasDatasetOf(Pointer other) {
        return mount.equals(other.mount) && dataset.equals(other.dataset) && isFile == other.isFile;
    }

    public String text() {
        return "# Commit this file to Git. nokv pull fetches the version that it names.\n"
                + FolderTarget.line("type", isFile ? "file" : "folder") + FolderTarget.line("mount", mount)
                + FolderTarget.line("dataset", dataset) + FolderTarget.line("label", label)
                + FolderTarget.line("version", Long.toString(version));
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

    /** Returns the snapshot, or fails if the database does not have it. */
    public SnapshotInfo resolve(Dataset stored) throws IOException {
        return stored.versions().stream().filter(one -> one.readVersion() == version && one.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IOException("the database does not have the version " + label + " at " + version
                        + " of " + dataset + ": it was retired, you may not read it, or this is another database;"
                        + " select one that nokv log lists with nokv pull @LABEL"));
    }
}
