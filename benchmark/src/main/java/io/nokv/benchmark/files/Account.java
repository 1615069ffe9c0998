package io.nokv.benchmark.files;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The account under which the workloads use a mount. Its group has the same number. */
record Account(int uid) {
    boolean isRoot() {
        return uid == 0;
    }

    /** Runs a program, and returns its output. */
    String run(Object... words) throws IOException {
        Stream<Object> prefix = isRoot()
                ? Stream.of()
                : Stream.of("setpriv", "--reuid", uid, "--regid", uid, "--clear-groups");
        return Daemons.run(Daemons.command(Stream.concat(prefix, Stream.of(words)).toArray())
                .directory(Path.of("/").toFile()));
    }

    void takeOver(Path directory) throws IOException {
        Files.setAttribute(directory, "unix:uid", uid);
        Files.setAttribute(directory, "unix:gid", uid);
    }

    /** Returns work whose own file accesses use this account. It must run on a platform thread, and start no program. */
    Meter.Work inThread(Meter.Work work) {
        return isRoot() ? work : client -> {
            setFileSystemIds(uid);
            try {
                work.run(client);
            } finally {
                setFileSystemIds(0);
            }
        };
    }

    /** Unlike setuid(2), these calls affect only the calling thread. */
    @SuppressWarnings("restricted")
    private static void setFileSystemIds(int id) throws IOException {
        Linker linker = Linker.nativeLinker();
        for (String function : new String[]{"setfsgid", "setfsuid"}) {
            try {
                linker.downcallHandle(linker.defaultLookup().findOrThrow(function),
                        FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT)).invokeExact(id);
            } catch (Throwable e) {
                throw new IOException("cannot call " + function, e);
            }
        }
    }
}
