package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FolderStatus;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The part of {@code nokv status} about tracked paths. */
public record TrackedSummary(List<TrackedPath> paths, NamespaceArguments where, Terminal terminal) {
    private static final int THREADS = 4;

    /** Finds the tracked paths. It searches no root that shows no sign of any. */
    public static TrackedSummary select(NamespaceArguments where, Terminal terminal) {
        Environment environment = terminal.environment();
        try {
            Path root = TrackedPath.findRoot(environment.directory(), environment);
            return new TrackedSummary(root != null && TrackedPath.isUsedIn(root)
                    ? TrackedSession.select(null, terminal)
                    : Stream.ofNullable(TrackedPath.around(environment.directory(), environment)).toList(), where,
                    terminal);
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("find the tracked paths", e);
        }
    }

    /** Adds each pointer's version, the user's changes, and the changes that a pull would bring. */
    public void describe(Namespace namespace, Map<String, String> facts) {
        List<String> tracked = new ArrayList<>();
        List<String> local = new ArrayList<>();
        List<String> unpulled = new ArrayList<>();
        for (TrackedPath path : paths) {
            try {
                Pointer pointer = Pointer.read(path.pointerFile());
                FolderStatus status = compare(namespace, path, pointer);
                String prefix = FolderCommand.prefix(path, pointer);
                status.local().forEach((file, kind) -> local.add(kind + " " + prefix + file));
                status.remote().forEach((file, kind) -> unpulled.add(kind + " " + prefix + file));
                tracked.add(path.relative() + "  " + pointer.dataset() + "@" + pointer.label());
            } catch (IOException | InvalidPathException | NamespaceException e) {
                tracked.add(path.relative() + "  cannot be compared: " + e.getMessage());
                local.add("UNKNOWN " + path.relative());
                unpulled.add("UNKNOWN " + path.relative());
            }
        }
        facts.put("tracked", FolderSummary.lines(tracked.stream()));
        facts.put("local", FolderSummary.lines(local.stream()));
        facts.put("unpulled", FolderSummary.lines(unpulled.stream()));
    }

    private FolderStatus compare(Namespace namespace, TrackedPath path, Pointer pointer) throws IOException {
        try (MountContents contents = MountContents.open(namespace, pointer.mount(), ContentOptions.DEFAULT)) {
            Dataset dataset = new Dataset(contents, FolderCommand.parse(pointer.dataset()),
                    FolderCommand.parse(pointer.top()));
            Transfers transfers = new Transfers(THREADS, TransferProgress.quiet(terminal));
            try (WorkingCopy copy = new WorkingCopy(path, pointer.isFile(), dataset,
                    new WorkingCopy.Setting(terminal.environment(),
                            FolderCommand.exclusions(path.data(), namespace, where, path.localDirectory()),
                            transfers, true))) {
                return copy.status(copy.finder().resolve(pointer));
            }
        }
    }
}
