package io.nokv.load.purge;

import io.nokv.fsmeta.api.FileType;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files that the visible processes of this host have open, mapped or bound as sockets at one moment. None of these states updates the access time. */
final class FilesInUse {
    /** A line of {@code /proc/PID/maps}, with the device, the inode number and the file's name. */
    private static final Pattern MAPPING = Pattern
            .compile("(?s)(?:\\S+ ){3}(\\p{XDigit}+):(\\p{XDigit}+) (\\d+) .*/([^/]*)");

    /** A line of {@code /proc/PID/net/unix}, with the socket's number and the path to which it was bound. */
    private static final Pattern SOCKET = Pattern.compile("(?s)(?:\\S+ +){6}(\\d+) (.+)");
    /** The inode number in {@code /proc/PID/fdinfo/FD}, from Linux 5.14 on. */
    private static final Pattern INODE = Pattern.compile("(?m)^ino:\\s+(\\d+)$");

    private record ByDevice(long inode, long device) {}

    /** On Btrfs and OverlayFS, a mapping has another device number than the file's status. */
    private record ByName(long inode, String name) {}

    private final Set<ByDevice> mappedByDevice = new HashSet<>();
    private final Set<ByName> mappedByName = new HashSet<>();
    /** The paths of descriptors. Reading their status could hang on an unrelated file system. */
    private final Set<String> open = new HashSet<>();

    /** Paths through {@code /proc} that lead to files, also from a container. Only a candidate with the same key causes a read of their status. */
    private final Map<Long, List<String>> descriptorsByInode = new HashMap<>();
    private final Map<String, Set<String>> socketsByName = new HashMap<>();
    /** For each network namespace, the paths of its sockets by the link targets of their descriptors. */
    private final Map<Path, Map<String, String>> socketTables = new HashMap<>();
    private final Posix posix;

    FilesInUse(Posix posix) {
        this.posix = posix;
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
            descriptors.forEach(descriptor -> addDescriptor(process, descriptor));
        } catch (IOException | UncheckedIOException _) {
            // The process has ended, or belongs to another user.
        }
    }

    private void addDescriptor(Path process, Path descriptor) {
        try {
            String target = Files.readSymbolicLink(descriptor).toString();
            if (target.startsWith("socket:")) {
                addSocket(process, target);
            } else if (target.startsWith("/")) {
                open.add(target);
                Matcher inode = INODE.matcher(Files.readString(process.resolve("fdinfo/" + descriptor.getFileName()),
                        StandardCharsets.ISO_8859_1));
                if (inode.find()) {
                    descriptorsByInode.computeIfAbsent(Long.parseUnsignedLong(inode.group(1)), _ -> new ArrayList<>())
                            .add(descriptor.toString());
                }
            }
        } catch (IOException _) {
            // The process has closed the descriptor.
        }
    }

    private void addSocket(Path process, String target) throws IOException {
        Path network = Files.readSymbolicLink(process.resolve("ns/net"));
        Map<String, String> table = socketTables.get(network);
        if (table == null) {
            table = Files.readAllLines(process.resolve("net/unix"), StandardCharsets.ISO_8859_1).stream()
                    .map(SOCKET::matcher).filter(Matcher::matches)
                    .collect(Collectors.toMap(line -> "socket:[" + line.group(1) + "]", line -> line.group(2),
                            (first, _) -> first));
            socketTables.put(network, table);
        }
        String path = table.get(target);
        if (path != null) {
            socketsByName.computeIfAbsent(nameOf(path), _ -> new HashSet<>())
                    .add(process + (path.startsWith("/") ? "/root" : "/cwd/") + path);
        }
    }

    boolean contains(byte[] realPath, FileStatus file) {
        String path = new String(realPath, StandardCharsets.ISO_8859_1);
        return mappedByDevice.contains(new ByDevice(file.inode(), file.device()))
                || mappedByName.contains(new ByName(file.inode(), nameOf(path)))
                || open.contains(new String(realPath, StandardCharsets.UTF_8))
                || descriptorsByInode.getOrDefault(file.inode(), List.of()).stream()
                        .anyMatch(each -> leadsTo(each, file))
                || (file.type() == FileType.SOCKET && socketsByName.getOrDefault(nameOf(path), Set.of()).stream()
                        .anyMatch(each -> leadsTo(each, file)));
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private boolean leadsTo(String path, FileStatus file) {
        try {
            FileStatus found = posix.status(path.getBytes(StandardCharsets.ISO_8859_1), true);
            return found.inode() == file.inode() && found.device() == file.device();
        } catch (PosixException e) {
            // A file that may be in use stays.
            return !e.vanished();
        }
    }
}
