package io.nokv.server.folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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
            for (Path file : all.filter(one -> !one.startsWith(folder.resolve(".nokv"))).toList()) {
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
}
