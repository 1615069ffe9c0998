package io.nokv.load.purge;

import io.nokv.load.posix.FileStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files that the visible processes of this host have open or mapped at one moment. Neither state updates the access time. */
final class FilesInUse {
    /** A line of {@code /proc/PID/maps}, with the device, the inode number and the file's name. */
    private static final Pattern MAPPING = Pattern
            .compile("(?s)(?:\\S+ ){3}(\\p{XDigit}+):(\\p{XDigit}+) (\\d+) .*/([^/]*)");

    private record ByDevice(long inode, long device) {}

    /** On Btrfs and OverlayFS, a mapping has another device number than the file's status. */
    private record ByName(long inode, String name) {}

    private final Set<ByDevice> mappedByDevice = new HashSet<>();
    private final Set<ByName> mappedByName = new HashSet<>();
    /** The paths of descriptors. Reading their status could hang on an unrelated file system. */
    private final Set<String> open = new HashSet<>();

    FilesInUse() {
        ProcessHandle.allProcesses().forEach(process -> add(Path.of("/proc", Long.toString(process.pid()))));
    }

    private void add(Path process) {
        try (Stream<String> mappings = Files.lines(process.resolve("maps"), StandardCharsets.ISO_8859_1);
                Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            mappings.map(MAPPING::matcher).filter(Matcher::matches).forEach(mapping -> {
                long inode = Long.parseUnsignedLong(mapping.group(3));
                mappedByDevice.add(new ByDevice(inode, FileStatus.deviceNumber(Integer.parseInt(mapping.group(1), 16),
                        Integer.parseInt(mapping.group(2), 16))));
                mappedByName.add(new ByName(inode, mapping.group(4)));
            });
            descriptors.forEach(this::addDescriptor);
        } catch (IOException | UncheckedIOException _) {
            // The process has ended, or belongs to another user.
        }
    }

    private void addDescriptor(Path descriptor) {
        try {
            open.add(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException _) {
            // The process has closed the descriptor.
        }
    }

    boolean contains(byte[] realPath, FileStatus file) {
        String path = new String(realPath, StandardCharsets.ISO_8859_1);
        return mappedByDevice.contains(new ByDevice(file.inode(), file.device()))
                || mappedByName.contains(new ByName(file.inode(), path.substring(path.lastIndexOf('/') + 1)))
                || open.contains(new String(realPath, StandardCharsets.UTF_8));
    }
}
