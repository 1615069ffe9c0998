package io.nokv.server.versioning;

import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads and edits of local folders for the tests of push and pull. */
public final class Folders {
    private Folders() {}

    public static void write(Path folder, String path, String text) throws IOException {
        Files.createDirectories(folder.resolve(path).getParent());
        Files.writeString(folder.resolve(path), text);
    }

    /** Returns a text that is too long to be stored inline. */
    public static String large(Object mark) {
        return String.format("%-5000s", mark);
    }

    /** Returns a description of each file and symlink, by path. */
    public static SortedMap<String, String> read(Path folder) throws IOException {
        SortedMap<String, String> found = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(one -> !RelativePaths.isReserved(folder.relativize(one).getName(0).toString()))
                    .toList()) {
                String path = folder.relativize(file).toString();
                if (Files.isSymbolicLink(file)) {
                    found.put(path, "-> " + Files.readSymbolicLink(file));
                } else if (Files.isRegularFile(file)) {
                    String text = Files.readString(file);
                    found.put(path, text.stripTrailing() + (text.endsWith(" ") ? "+" + text.length() : "")
                            + (Files.isExecutable(file) ? "*" : ""));
                }
            }
        }
        return found;
    }

    public static void delete(Path top) throws IOException {
        if (Files.exists(top, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.walk(top)) {
                for (Path file : all.toList().reversed()) {
                    Files.delete(file);
                }
            }
        }
    }

    public static List<Path> blobs(Path store) throws IOException {
        try (Stream<Path> all = Files.walk(store)) {
            return all.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}")).toList();
        }
    }

    /** Copies a tree as {@code cp -a} does. */
    public static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file : all.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), LinkOption.NOFOLLOW_LINKS,
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    public static void move(Path folder, String from, String to) throws IOException {
        Files.createDirectories(folder.resolve(to).getParent());
        Files.move(folder.resolve(from), folder.resolve(to));
    }

    static List<Path> states(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> file.getFileName().toString().startsWith(FolderState.PREFIX + "-")).toList();
        }
    }
}
