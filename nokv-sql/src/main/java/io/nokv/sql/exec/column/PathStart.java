package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** How the paths of the entries of a directory begin. Not thread-safe. */
public final class PathStart {
    private final String text;
    /** The text with room for a name, when each of its characters is a byte; else null. */
    private final byte[] plain;

    public PathStart(String text) {
        this.text = text;
        this.plain = text.chars().allMatch(c -> c <= 0xFF)
                ? Arrays.copyOf(text.getBytes(StandardCharsets.ISO_8859_1), text.length() + FileName.MAX_BYTES)
                : null;
    }

    /** The path of the i-th entry. */
    public String with(EntryBlock block, int i) {
        int from = block.nameFrom(i);
        int to = block.nameTo(i);
        byte[] names = block.names();
        if (plain == null || !NameEscapes.isPlain(names, from, to)) {
            return text + NameEscapes.escape(names, from, to);
        }
        System.arraycopy(names, from, plain, text.length(), to - from);
        return new String(plain, 0, text.length() + to - from, StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        return text;
    }
}
