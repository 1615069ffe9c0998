package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputOptions;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The outcome of reading a list, as text. */
record ParsedList(List<String> entries, List<String> errors, List<String> notices) {
    static ParsedList of(String text, String... options) {
        return of(text.getBytes(UTF_8), options);
    }

    /** @param given pairs of an option and its value */
    static ParsedList of(byte[] file, String... given) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < given.length; i += 2) {
            values.put(given[i], given[i + 1]);
        }
        List<String> entries = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 16, row -> errors.add(row.message()));
                InputFile input = new InputFile(new ByteArrayInputStream(file))) {
            InputOptions options = new InputOptions(values, false);
            ListReader reader = new ListReader(list, "m", () -> {});
            reader.read(input.rows("-", null, options, ListReader.knownColumns(options), LocalFile.temporarySpace()),
                    "",
                    options);
            reader.finish();
            list.mounts().forEach(mount -> list.read(mount, entry -> entries.add(show(entry))));
            return new ParsedList(entries, errors, list.notices());
        } catch (InputException e) {
            return new ParsedList(List.of(), List.of(e.getMessage()), List.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String show(PathEntry entry) {
        StringBuilder text = new StringBuilder(entry.shownPath());
        text.append(entry.type == null ? "" : " " + entry.type);
        text.append(entry.has(EntryField.SIZE) ? " " + entry.get(EntryField.SIZE, 0) : "");
        text.append(entry.has(EntryField.MODE) ? " 0" + Long.toOctalString(entry.get(EntryField.MODE, 0)) : "");
        text.append(entry.has(EntryField.MTIME) ? " " + Instant.EPOCH.plusNanos(entry.get(EntryField.MTIME, 0)) : "");
        text.append(entry.target == null ? "" : " -> " + NameEscapes.escape(entry.target));
        text.append(entry.linkTo == null ? "" : " = /" + NameEscapes.escape(entry.linkTo));
        entry.xattrs.forEach(xattr -> text.append(' ').append(xattr));
        return text.toString();
    }

    /** Returns the entries of a list without errors. */
    List<String> valid() {
        if (!errors.isEmpty()) {
            throw new AssertionError(errors);
        }
        return entries;
    }
}
