package io.nokv.testing.team;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Minio;
import io.nokv.testing.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The programs of all hosts. They are copies, because other accounts may be unable to read the source tree and Maven's repository. */
final class Installation {
    /** The place at which each host mounts the programs. */
    static final String ROOT = "/run/programs";
    private static final String ARCHIVE_OPTION = "-XX:AOTCache=";

    private Installation() {}

    /** Installs {@code nokv}, {@code java} with the same class path, the Python client, and {@code minio} if the tests have it. */
    static void create(Path directory, Jvm nokv) throws IOException, InterruptedException {
        Path bin = Files.createDirectories(directory.resolve("bin"));
        List<String> classPath = Stream.of(nokv.classPath().split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath().normalize()).filter(Files::exists).map(Path::toString)
                .distinct()
                .toList();
        // A class archive stays valid if its jars keep their times and move together.
        List<String> copy = new ArrayList<>(
                List.of("cp", "-RL", "--parents", "--preserve=timestamps", "-t", directory.toString()));
        copy.addAll(classPath);
        nokv.options().stream().filter(option -> option.startsWith(ARCHIVE_OPTION))
                .forEach(option -> copy.add(option.substring(ARCHIVE_OPTION.length())));
        ChildProcess.run(new ProcessBuilder(copy).directory(new File("/")));
        Jvm moved = new Jvm(nokv.tuning(),
                nokv.options().stream().map(option -> option.replace(ARCHIVE_OPTION, ARCHIVE_OPTION + ROOT)).toList(),
                classPath.stream().map(entry -> ROOT + entry).collect(Collectors.joining(File.pathSeparator)),
                nokv.main());
        // A TUN device has no hardware address, about which Netty would warn.
        String script = "#!/bin/sh\n" + moved.shellLine("-Dio.netty.machineId=02:00:00:00:00:01 $NOKV_JAVA_OPTS");
        String javaHome = System.getProperty("java.home");
        if (!javaHome.startsWith("/usr/")) {
            copy(Path.of(javaHome), directory.resolve("jdk"));
            script = script.replace("'" + javaHome + "/", "'" + ROOT + "/jdk/");
        }
        Files.writeString(bin.resolve("nokv"), script.replace("#!/bin/sh\n", mountSupport()));
        Files.writeString(bin.resolve("java"), script.replace(" '" + nokv.main() + "'", ""));
        copy(SourceTree.resolve("clients/python/src"), directory.resolve("python"));
        Path metadata = Files.createDirectories(directory.resolve("python/nokv-0.dist-info"));
        Files.writeString(metadata.resolve("METADATA"), "Name: nokv\nVersion: 0\n");
        Files.writeString(metadata.resolve("entry_points.txt"),
                "[fsspec.specs]\nnokv = nokv.filesystem:NokvFileSystem\n");
        if (Files.exists(Minio.PROGRAM)) {
            copy(Minio.PROGRAM, bin.resolve("minio"));
        }
        ChildProcess.run(new ProcessBuilder("chmod", "-R", "a+rx", directory.toString()));
    }

    /** Returns the start of a script that handles {@code fuse --run} and {@code fuse --background} with the functions of the real launcher. */
    private static String mountSupport() throws IOException {
        String launcher = Files.readString(SourceTree.resolve("nokv"));
        StringBuilder script = new StringBuilder("#!/bin/bash\nlauncher=$0\n");
        for (String function : List.of("die", "close_descriptors_except", "run_with_mount", "mount_in_background")) {
            int start = launcher.indexOf("\n" + function + "() {");
            script.append(launcher, start, launcher.indexOf("\n}\n", start)).append("\n}\n");
        }
        return script + "run_with_mount \"$@\"\nmount_in_background \"$@\"\n";
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder("cp", "-RL", from.toString(), to.toString()));
    }
}
