package io.nokv.load.directory;

import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What to import and how.
 *
 * @param source path of a directory, as the operating system takes it
 * @param mount registered when it does not exist
 * @param target path of the directory in the mount that takes the source's entries; made when it does not exist
 * @param oneFileSystem leaves out what lies below mount points inside the source
 * @param excluded the rules for entries that are left out with everything below
 * @param stepsPerTransaction 1 to 5,000
 * @param inFlight transactions on their way at once, at least 1
 * @param delete removes what the source does not have
 * @param dryRun changes nothing and reports what would be done
 * @param xattrs brings extended attributes along
 * @param locations whether each file gets its path in the source as a file:// location
 * @param scanThreads the number of threads that read the source
 * @param forgottenMounts the {@link BytePaths} of the mount points whose file systems are gone for good
 */
public record ImportOptions(byte[] source, String mount, byte[] target, boolean oneFileSystem,
        Set<? extends Exclusion> excluded,
        int stepsPerTransaction, int inFlight, boolean delete, boolean dryRun, boolean xattrs, boolean locations,
        int scanThreads, Set<String> forgottenMounts) {
    /** A thread mostly waits for the file server, so there are more of them than cores. */
    public static final int DEFAULT_SCAN_THREADS = 64;

    /** The identity of a file on this machine. The birth time, or 0, distinguishes the files that reuse a number. As a rule, it excludes that directory. */
    public record FileId(long device, long inode, long birthNs) implements Exclusion {
        public static FileId of(FileStatus status) {
            return new FileId(status.device(), status.inode(), status.birthNs());
        }

        @Override
        public boolean matches(String path, @Nullable FileStatus directory) {
            return directory != null && equals(of(directory));
        }
    }

    public ImportOptions {
        if (stepsPerTransaction < 1 || stepsPerTransaction > 5_000) {
            throw new IllegalArgumentException(
                    "the number of steps per transaction must be between 1 and 5000, not " + stepsPerTransaction);
        }
        if (inFlight < 1) {
            throw new IllegalArgumentException("invalid number of concurrent transactions for the import: " + inFlight);
        }
    }

    public ImportOptions(byte[] source, String mount, byte[] target, boolean oneFileSystem,
            Set<? extends Exclusion> excluded,
            int stepsPerTransaction, int inFlight, boolean delete, boolean dryRun, boolean xattrs, boolean locations) {
        this(source, mount, target, oneFileSystem, excluded, stepsPerTransaction, inFlight, delete, dryRun, xattrs,
                locations, DEFAULT_SCAN_THREADS, Set.of());
    }

    /** Brings entries and deletes none. */
    public ImportOptions(byte[] source, String mount, byte[] target, boolean oneFileSystem,
            Set<? extends Exclusion> excluded,
            int stepsPerTransaction, int inFlight) {
        this(source, mount, target, oneFileSystem, excluded, stepsPerTransaction, inFlight, false, false, false, false);
    }

    /** Returns whether any rule {@linkplain Exclusion#matches matches} an entry. */
    boolean excludes(byte[] path, @Nullable FileStatus directory) {
        String text = null;
        for (Exclusion rule : excluded) {
            // An identity matches only a directory, and most scans have no other rule.
            if (directory != null || !(rule instanceof FileId)) {
                text = text == null ? BytePaths.of(path) : text;
                if (rule.matches(text, directory)) {
                    return true;
                }
            }
        }
        return false;
    }

    ImportOptions withExclusions(Set<? extends Exclusion> rules, boolean staysOnFileSystem) {
        return new ImportOptions(source, mount, target, staysOnFileSystem, rules, stepsPerTransaction, inFlight, delete,
                dryRun, xattrs, locations, scanThreads, forgottenMounts);
    }

    public ImportOptions withDelete(boolean value) {
        return new ImportOptions(source, mount, target, oneFileSystem, excluded, stepsPerTransaction, inFlight, value,
                dryRun, xattrs, locations, scanThreads, forgottenMounts);
    }

    public ImportOptions withDryRun(boolean value) {
        return new ImportOptions(source, mount, target, oneFileSystem, excluded, stepsPerTransaction, inFlight, delete,
                value, xattrs, locations, scanThreads, forgottenMounts);
    }

    public ImportOptions withXattrs(boolean value) {
        return new ImportOptions(source, mount, target, oneFileSystem, excluded, stepsPerTransaction, inFlight, delete,
                dryRun, value, locations, scanThreads, forgottenMounts);
    }

    public ImportOptions withScanThreads(int value) {
        return new ImportOptions(source, mount, target, oneFileSystem, excluded, stepsPerTransaction, inFlight, delete,
                dryRun, xattrs, locations, value, forgottenMounts);
    }

    /** The whole of {@code source} into the root of {@code mount}. */
    public static ImportOptions of(byte[] source, String mount) {
        return new ImportOptions(source, mount, new byte[]{'/'}, false, Set.of(), 1_000, 4);
    }
}
