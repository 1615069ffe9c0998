package io.nokv.server.versioning;

import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The check that a file system can tell the names of a tree apart. Similar names are tried out, because its rules cannot be queried. */
final class NameCollisions {
    /** The characters that HFS+ ignores, and the endings that FAT and SMB drop. */
    private static final Pattern IGNORED = Pattern.compile("\\p{Cf}|[. ]+$");

    /** A test of whether the names can be in one directory. */
    interface Probe {
        boolean areDistinct(List<String> names) throws IOException;
    }

    private NameCollisions() {}

    /** Checks the directories in which a pull changes the paths {@code taken}, one at a time. */
    static void check(NavigableSet<String> taken, LocalTree folder, StoredTree stored, Probe probe) throws IOException {
        NavigableSet<String> skipped = new TreeSet<>(folder.skipped);
        skipped.addAll(List.of(LegacyState.DIRECTORY, FolderTarget.FILE, DownloadDirectory.NAME));
        for (String directory : taken.stream().map(RelativePaths::parent).collect(Collectors.toSet())) {
            check(Stream.of(skipped, folder.items.navigableKeySet(), taken)
                    .flatMap(paths -> RelativePaths.names(paths, directory))
                    .map(name -> RelativePaths.child(directory, name))
                    .filter(path -> !taken.contains(path) || stored.items.containsKey(path)), probe);
        }
    }

    static void check(Stream<String> paths, Probe probe) throws IOException {
        for (List<String> similar : paths.distinct().collect(Collectors.groupingBy(NameCollisions::folded)).values()) {
            if (similar.size() > 1 && !probe.areDistinct(similar.stream().map(RelativePaths::name).toList())) {
                throw new IOException("the local file system cannot tell " + String.join(" from ", similar)
                        + "; rename one of them, or pull to another file system");
            }
        }
    }

    private static String folded(String path) {
        String name = Normalizer.normalize(RelativePaths.name(path), Normalizer.Form.NFKD);
        return RelativePaths.parent(path) + "/"
                + IGNORED.matcher(name.toLowerCase(Locale.ROOT).toUpperCase(Locale.ROOT)).replaceAll("");
    }

    /** Returns a probe that creates the names in a scratch directory. */
    static Probe in(Path directory) {
        return names -> {
            for (String name : names) {
                Files.deleteIfExists(directory.resolve(name));
            }
            try {
                for (String name : names) {
                    Files.createFile(directory.resolve(name));
                }
                return true;
            } catch (FileAlreadyExistsException _) {
                return false;
            }
        };
    }
}
