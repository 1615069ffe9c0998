package io.nokv.base.spill;

import io.nokv.base.vfs.VfsFile;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Any number of temporary files, stored in at most {@value #MAX_DESCRIPTORS} files of the operating system. Thread-safe. */
public final class SharedTemporaryFiles {
    public static final int MAX_DESCRIPTORS = 8;

    private final List<ExtentFile> containers;

    /** @param create returns a new, empty file that disappears when it is closed */
    public SharedTemporaryFiles(Supplier<VfsFile> create) {
        containers = Stream.generate(() -> new ExtentFile(create)).limit(MAX_DESCRIPTORS).toList();
    }

    /** Returns an empty file. Closing it frees its disk space. Only bytes that were written may be read. */
    public VfsFile create(String name) {
        return containers.stream().min(Comparator.comparingInt(ExtentFile::memberCount)).orElseThrow().newMember(name);
    }
}
