package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.FileContents;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The updates of {@code file://} locations that commit with some renames. A location contains the file's path. If it changed in a separate transaction,
 * the journal and the history would show one of the two paths to users who may see only the other. Used for one transaction.
 */
final class Relocations {
    private static final int MAX_FILES = 1_000;
    private static final int MAX_BYTES = 1 << 20;

    /** A file whose location names its path, and the content that it needs at its new path. */
    private record Moved(Attributes file, Content content) {}

    private final TreeEdits edits;
    private final LocalEntries entries;
    private final Map<String, Entry> files = new HashMap<>();
    private final Map<String, String> targets = new HashMap<>();
    private final List<Moved> belowDirectories = new ArrayList<>();
    private long bytes;

    Relocations(TreeEdits edits, LocalEntries entries) {
        this.edits = edits;
        this.entries = entries;
    }

    /** Adds a rename. The files of a directory that do not fit into the transaction lose their locations now, and the scan of the new path sets them. */
    void add(Entry moved, String from, String to) {
        if (!moved.attributes().isDirectory()) {
            files.put(from, moved);
            targets.put(from, to);
        } else if (entries.options().locations()) {
            edits.scan(moved.inode(), page -> {
                Map<String, Entry> below = new HashMap<>();
                page.forEach(item -> below.put(BytePaths.join(from, item.key()), item.entry()));
                List<Moved> cleared = new ArrayList<>();
                for (Moved file : relocate(below, path -> to + path.substring(from.length()))) {
                    bytes += file.content.location().length();
                    if (belowDirectories.size() < MAX_FILES && bytes < MAX_BYTES) {
                        belowDirectories.add(file);
                    } else {
                        cleared.add(new Moved(file.file, Content.none(file.content.size())));
                    }
                }
                edits.commitWhatExists(steps(cleared));
            });
        }
    }

    private List<Moved> relocate(Map<String, Entry> byPath, Function<String, String> newPath) {
        FileContents contents = edits.contents();
        contents.expect(List.copyOf(byPath.values()));
        List<Moved> moved = new ArrayList<>();
        byPath.forEach((path, entry) -> {
            Content old = entry.attributes().type() == FileType.FILE ? contents.of(entry.inode()) : null;
            if (old != null && old.location().equals(entries.uri(BytePaths.bytes(path)))) {
                String location = entries.uri(BytePaths.bytes(newPath.apply(path)));
                moved.add(new Moved(entry.attributes(),
                        location.length() > Content.MAX_LOCATION_BYTES
                                ? Content.none(old.size())
                                : Content.ofLocation(old.size(), location).withChecksum(old.checksum())
                                        .withPin(old.versionId(), old.etag())));
            }
        });
        return moved;
    }

    /** Returns the steps for the transaction of the renames. They keep the times of the files. */
    List<Mutation> steps() {
        return steps(Stream
                .concat(belowDirectories.stream(), relocate(files, path -> requireNonNull(targets.get(path))).stream())
                .toList());
    }

    private List<Mutation> steps(List<Moved> all) {
        List<Mutation> steps = new ArrayList<>();
        for (Moved moved : all) {
            Attributes file = moved.file;
            steps.add(new Mutation.WriteContent(edits.mount(), file.inode(), new ContentChange.Replace(moved.content),
                    file.mtimeNs()));
            steps.add(new Mutation.SetAttr(edits.mount(), file.inode(), null, null, null, null, null, null,
                    file.ctimeNs()));
        }
        return steps;
    }
}
