package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text file that names a folder's database, its dataset, and the version that it last pushed or pulled. It is meant for Git, so it has no secret, and
 * its reader must not trust it.
 *
 * @param label empty if the version has none
 * @param history proves a version without a label
 */
public record FolderTarget(String database, String mount, String dataset, String label, long version,
        @Nullable HistoryMark history) {
    /** The name of the file. Release 0.6.0 neither pushes nor deletes a file of this name. */
    public static final String FILE = ".nokv-push-target";
    static final int MAX_BYTES = 64 << 10;
    private static final Pattern LINE = Pattern.compile("([a-z-]+): ?(.*)", Pattern.DOTALL);
    private static final Pattern ESCAPED = Pattern.compile("[%+\\p{Cntrl}]| $");

    /** Returns the nearest folder with such a file at or above a directory, or null. */
    public static @Nullable Path findFolder(Path directory) {
        for (Path at = directory.toAbsolutePath().normalize(); at != null; at = at.getParent()) {
            if (Files.exists(at.resolve(FILE), LinkOption.NOFOLLOW_LINKS)) {
                return at;
            }
        }
        return null;
    }

    /** Returns the target of a folder, or null if it has none. */
    public static @Nullable FolderTarget read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return null;
        }
        try {
            return parse(readText(file));
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage()
                    + "; resolve its Git conflict, or delete it and name the dataset and the folder", e);
        }
    }

    static String readText(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) > MAX_BYTES) {
            throw new IllegalArgumentException("it is not a small regular file");
        }
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /** Returns the values of the lines {@code key: value}. */
    static Map<String, String> fields(String text) {
        Map<String, String> values = new HashMap<>();
        text.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(line -> {
            Matcher field = LINE.matcher(line);
            if (!field.matches() || values.put(field.group(1), URLDecoder.decode(field.group(2), UTF_8)) != null) {
                throw new IllegalArgumentException("the line '" + line + "' is invalid or repeats a key");
            }
        });
        return values;
    }

    private static FolderTarget parse(String text) {
        Map<String, String> values = fields(text);
        long version = Long.parseLong(required(values, "version"));
        if (version <= 0) {
            throw new IllegalArgumentException(version + " is no version");
        }
        return new FolderTarget(required(values, "database"), required(values, "mount"), required(values, "dataset"),
                values.getOrDefault("label", ""), version, values.containsKey("history")
                        ? new HistoryMark(HexFormat.fromHexDigitsToLong(required(values, "history")), version)
                        : null);
    }

    static String required(Map<String, String> values, String key) {
        String value = values.getOrDefault(key, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("it has no " + key);
        }
        return value;
    }

    /** Replaces the file of a folder durably. The caller holds the folder's state. */
    public void write(Path folder) throws IOException {
        Path partial = folder.resolve(FolderState.PREFIX + ".tmp");
        Files.deleteIfExists(partial);
        Files.writeString(partial, "# Commit this file to Git. nokv pull fetches the version that it names.\n"
                + line("database", database) + line("mount", mount) + line("dataset", dataset) + line("label", label)
                + line("version", Long.toString(version))
                + line("history", history == null ? "" : HexFormat.of().toHexDigits(history.writer())),
                StandardOpenOption.CREATE_NEW);
        StateFile.sync(partial);
        Files.move(partial, folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        StateFile.sync(folder);
    }

    static String line(String key, String value) {
        return value.isEmpty()
                ? ""
                : key + ": " + ESCAPED.matcher(value)
                        .replaceAll(found -> "%" + HexFormat.of().toHexDigits((byte) found.group().charAt(0))) + "\n";
    }

    /**
     * Returns the recorded directory and version.
     *
     * @throws IOException if this database does not have that version
     */
    public TreeRef resolve(Dataset stored) throws IOException {
        SnapshotInfo snapshot = label.isEmpty() ? null : stored.labelled(label);
        if (label.isEmpty()
                ? history != null && !stored.hasHistory(history)
                : snapshot == null || snapshot.readVersion() != version) {
            throw new IOException("the database does not have the recorded version "
                    + (label.isEmpty() ? "" : label + " at ") + version
                    + " of " + dataset
                    + ": it was retired, or this is another copy of the database; pull the latest version with --latest");
        }
        EntryPath path = stored.namespace()
                .resolvePath(stored.mount(), label.isEmpty() ? Long.toString(version) : label, stored.path()).path();
        return new TreeRef(stored.mount(),
                stored.namespace().lookupPath(stored.mount(), path.bytes(), true, version).inode(), version);
    }
}
