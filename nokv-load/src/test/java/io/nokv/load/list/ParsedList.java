package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputOptions;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The outcome of reading a list, as text.
 *
 * @param contents the location and the checksum of each entry that has a content
 * @param facts the allocated bytes, the owner and the group of each entry
 */
record ParsedList(List<String> entries, List<String> contents, List<String> facts, List<String> errors,
        List<String> notices) {
    static ParsedList of(String text, String... options) {
        return of(text.getBytes(UTF_8), options);
    }

    /** @param given pairs of an option and its value */
    static ParsedList of(byte[] file, String... given) {
        return read("-", file, given);
    }

    static ParsedList of(Path fileOrDirectory, String... given) {
        return read(fileOrDirectory.toString(), new byte[0], given);
    }

    private static ParsedList read(String argument, byte[] input, String... given) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < given.length; i += 2) {
            values.put(given[i], given[i + 1]);
        }
        List<PathEntry> entries = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 16, row -> errors.add(row.message()))) {
            ListReader reader = new ListReader(list, "m", () -> {});
            new ListFiles(reader, LocalFile.temporarySpace(), new ByteArrayInputStream(input), _ -> fail())
                    .read(List.of(argument), new InputOptions(values, false));
            reader.finish();
            list.mounts().forEach(mount -> list.read(mount, entries::add));
            return new ParsedList(entries.stream().map(ParsedList::show).toList(),
                    entries.stream().filter(entry -> entry.content != null)
                            .map(entry -> (entry.content.location() + " " + entry.content.checksum()).strip()).toList(),
                    entries.stream()
                            .map(entry -> entry.get(EntryField.ALLOCATED_BYTES, -1) + ":" + entry.ownerName + ":"
                                    + entry.groupName)
                            .toList(),
                    errors, list.notices());
        } catch (InputException e) {
            return new ParsedList(List.of(), List.of(), List.of(), List.of(e.getMessage()), List.of());
        }
    }

    private static String show(PathEntry entry) {
        StringBuilder text = new StringBuilder(entry.shownPath());
        text.append(entry.type == null ? "" : " " + entry.type);
        text.append(entry.has(EntryField.SIZE) ? " " + entry.get(EntryField.SIZE, 0) : "");
        text.append(entry.has(EntryField.ROUNDED_SIZE) ? " ~" + entry.get(EntryField.ROUNDED_SIZE, 0) : "");
        text.append(entry.has(EntryField.MODE) ? " 0" + Long.toOctalString(entry.get(EntryField.MODE, 0)) : "");
        text.append(entry.has(EntryField.MTIME) ? " " + Instant.EPOCH.plusNanos(entry.get(EntryField.MTIME, 0)) : "");
        text.append(entry.has(EntryField.UID) ? " uid " + entry.get(EntryField.UID, 0) : "");
        text.append(entry.has(EntryField.RDEV) ? " rdev " + entry.get(EntryField.RDEV, 0) : "");
        text.append(entry.target == null ? "" : " -> " + NameEscapes.escape(entry.target));
        text.append(entry.linkTo == null ? "" : " = /" + NameEscapes.escape(entry.linkTo));
        entry.xattrs.forEach(xattr -> text.append(' ').append(xattr));
        return text.toString();
    }

    void assertError(String start, String cause) {
        assertEquals(1, errors.size(), toString());
        assertTrue(errors.getFirst().startsWith(start) && errors.getFirst().contains(cause), errors.getFirst());
    }

    /** Returns the entries of a list without errors. */
    List<String> valid() {
        if (!errors.isEmpty()) {
            throw new AssertionError(errors);
        }
        return entries;
    }
}
