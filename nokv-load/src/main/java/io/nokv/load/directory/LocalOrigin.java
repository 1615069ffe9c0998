package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Sources;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.TreePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The {@link ScanOrigin} of a local directory. */
public final class LocalOrigin {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private LocalOrigin() {}

    /**
     * Returns the origin whose address has no symlinks. Its alias is the path as it was given.
     *
     * @param host the name under which the machine is recorded
     */
    public static ScanOrigin of(byte[] source, String host, Supplier<Posix> opener) {
        try (Posix posix = opener.get(); Posix.Directory top = posix.openDirectory(source, true)) {
            FileStatus status = top.status();
            String address = ScanOrigin.addressOf(top.realPath());
            String given = ScanOrigin.addressOf(source.length > 0 && source[0] == '/'
                    ? source
                    : TreePaths.join(Path.of("").toAbsolutePath().toString().getBytes(UTF_8), source));
            long birthNs = status.birthNs() == 0 && FileSystems.isNfs(source)
                    ? top.handleHash(new byte[]{'.'})
                    : status.birthNs();
            return new ScanOrigin(address, given.equals(address) || given.contains("/../") ? "" : given, host,
                    FileSystems.isShared(source) ? "" : bootId(), new Sources.Identity(status.inode(), birthNs), false);
        }
    }

    /** Returns the id of the running kernel, which all its containers share. */
    private static String bootId() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException _) {
            return "";
        }
    }
}
