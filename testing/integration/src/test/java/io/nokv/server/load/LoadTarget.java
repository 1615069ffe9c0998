package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A new mount of a test server, and the commands that write to it. */
record LoadTarget(LocalServer server, String mount) {
    private static final AtomicInteger MOUNTS = new AtomicInteger();

    LoadTarget(LocalServer server) {
        this(server, "m" + MOUNTS.incrementAndGet());
    }

    Namespace namespace() {
        return server.database().namespace();
    }

    CapturedRun run(String input, List<String> command, String... options) {
        return CapturedRun.withInput(input,
                Stream.of(command, List.of(options), List.of("--mount", mount, "--addr", server.grpcAddress()))
                        .flatMap(List::stream).toArray(String[]::new));
    }

    CapturedRun sync(String input, String... options) {
        return run(input, List.of("load", "-", "--sync", "--delete"), options);
    }

    CapturedRun sync(Path input, String... options) {
        return run("", List.of("load", input.toString(), "--sync", "--delete"), options);
    }

    CapturedRun importTree(Path source, String... options) {
        return run("", List.of("import", source.toString()), atRoot(options));
    }

    /** Returns the options of an import with the root as its target, unless they name one. */
    static String[] atRoot(String... options) {
        return List.of(options).contains("--path") || List.of(options).contains("--same-path")
                ? options
                : Stream.concat(Stream.of(options), Stream.of("--path", "/")).toArray(String[]::new);
    }

    /** Returns the attributes of all entries by path. The path of a directory ends with a slash. */
    Map<String, Attributes> entries() {
        Map<String, Attributes> entries = new TreeMap<>();
        namespace().listSubtree(mount, Namespace.ROOT_INODE,
                new TreeRange(new byte[0], new byte[0], new byte[0], TreeRange.Directories.ALL), List.of(), 1_000, 0)
                .items().forEach(item -> entries.put(new String(item.key(), UTF_8), item.entry().attributes()));
        return entries;
    }

    String paths() {
        return String.join(" ", entries().keySet());
    }

    int trashed() {
        return namespace().readDir(mount, Namespace.TRASH_INODE, null, 1_000, 0).items().size();
    }
}
