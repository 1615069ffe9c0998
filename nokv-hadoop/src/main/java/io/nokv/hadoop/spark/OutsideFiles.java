package io.nokv.hadoop.spark;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * The files of partitions whose locations are outside the table's directory, and perhaps in another file system. They have hidden names until the job has
 * committed, and are then renamed one by one. Not thread-safe.
 */
final class OutsideFiles {
    private final String prefix = "." + UUID.randomUUID() + "-";
    private final List<Path> files = new ArrayList<>();
    private final Set<Path> replaced = new HashSet<>();

    /** Returns the hidden path of a new file. */
    Path add(Path directory, String name) {
        Path hidden = new Path(directory, prefix + name);
        files.add(hidden);
        return hidden;
    }

    String[] paths() {
        return files.stream().map(Path::toString).toArray(String[]::new);
    }

    void addAll(String[] paths) {
        for (String path : paths) {
            files.add(new Path(path));
        }
    }

    void replace(Path directory) {
        replaced.add(directory);
    }

    /** @param replacesWritten whether each directory that gets a file loses its earlier entries */
    void publish(Configuration configuration, boolean replacesWritten) throws IOException {
        Set<String> names = new HashSet<>();
        for (Path file : files) {
            names.add(file.getName());
            if (replacesWritten) {
                replaced.add(file.getParent());
            }
        }
        for (Path directory : replaced) {
            FileSystem fileSystem = directory.getFileSystem(configuration);
            for (FileStatus old : fileSystem.exists(directory) ? fileSystem.listStatus(directory) : new FileStatus[0]) {
                if (!names.contains(old.getPath().getName()) && !fileSystem.delete(old.getPath(), true)) {
                    throw new IOException("cannot delete " + old.getPath());
                }
            }
        }
        for (Path file : files) {
            Path target = new Path(file.getParent(), file.getName().substring(prefix.length()));
            if (!file.getFileSystem(configuration).rename(file, target)) {
                throw new IOException("cannot rename " + file + " to " + target);
            }
        }
    }

    void discard(Configuration configuration) throws IOException {
        for (Path file : files) {
            file.getFileSystem(configuration).delete(file, false);
        }
    }
}
