package io.nokv.fsmeta.record.settings;

import io.nokv.fsmeta.api.MountOption;
import java.util.EnumSet;
import java.util.Set;

/** The stored form of a set of mount options. */
final class MountOptionBits {
    private MountOptionBits() {}

    private static long bit(MountOption option) {
        return switch (option) {
            case SERVE_BLOBS -> 1;
            case POSIX_DEFAULTS -> 2;
            case PRIVATE_FILES -> 4;
        };
    }

    static long encode(Set<MountOption> options) {
        return options.stream().mapToLong(MountOptionBits::bit).sum();
    }

    /** Ignores unknown bits, because the backup command also reads later formats. The storage format keeps a server from opening those. */
    static Set<MountOption> decode(long bits) {
        Set<MountOption> options = EnumSet.allOf(MountOption.class);
        options.removeIf(option -> (bits & bit(option)) == 0);
        return options;
    }
}
