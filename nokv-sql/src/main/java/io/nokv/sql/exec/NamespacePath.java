package io.nokv.sql.exec;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.error.SqlState;

/** A path as SQL writes it: {@code /a/b} in the session's mount, or {@code mount:/a/b}; names are escaped as everywhere. */
public record NamespacePath(String mount, String path) {
    public static NamespacePath parse(String text, String defaultMount) {
        if (text.startsWith("/")) {
            return new NamespacePath(defaultMount, text);
        }
        int colon = text.indexOf(":/");
        if (colon <= 0) {
            throw SqlState.INVALID_PARAMETER.failure("invalid path '" + text + "'").withHint("use /a/b or mount:/a/b");
        }
        return new NamespacePath(text.substring(0, colon), text.substring(colon + 1));
    }

    /** INVALID_NAME for a backslash that begins no escape. */
    Entry lookup(NamespaceView view, boolean followLast) {
        return view.lookupPath(mount, NameEscapes.unescape(path), followLast);
    }

    /** The directory the path leads to. */
    public Entry directory(NamespaceView view) {
        return requireDirectory(lookup(view, true));
    }

    Entry requireDirectory(Entry entry) {
        if (!entry.attributes().isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY, "not a directory: " + this);
        }
        return entry;
    }

    /** The path without its last name. */
    public NamespacePath parent() {
        return new NamespacePath(mount, path.substring(0, Math.max(1, path.lastIndexOf('/'))));
    }

    /** The last name; INVALID_NAME when there is none. */
    public FileName name() {
        return FileName.ofEscaped(path.substring(path.lastIndexOf('/') + 1));
    }

    /** As names are shown, and without a '/' at the end, so that {@code base() + "/" + name} is a path. */
    public String base() {
        String shown = path.indexOf('\\') < 0 ? path : NameEscapes.escape(NameEscapes.unescape(path));
        int end = shown.length();
        while (end > 0 && shown.charAt(end - 1) == '/') {
            end--;
        }
        return shown.substring(0, end);
    }

    @Override
    public String toString() {
        return mount + ":" + path;
    }
}
