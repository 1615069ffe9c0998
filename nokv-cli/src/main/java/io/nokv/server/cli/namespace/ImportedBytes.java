package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentSearch;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Terminal;

/** The warning that a version has only the addresses of imported files, whose source can overwrite their bytes. */
final class ImportedBytes {
    /** Bounds the search, because a snapshot takes constant time. */
    private static final int MAX_ENTRIES = 10_000;

    private ImportedBytes() {}

    /** Prints the warning if it applies to a file or a tree. It does not fail, because the command's change has committed. */
    static void warn(Terminal terminal, Namespace namespace, String mount, String path, long version) {
        try {
            Attributes top = namespace.lookupPath(mount, NamespacePath.bytes(path), true, version).attributes();
            Content found = top.isDirectory()
                    ? ContentSearch.find(namespace.contents(), mount, top.inode(), version,
                            ImportedBytes::canBeOverwritten, MAX_ENTRIES)
                    : namespace.contents().read(mount, top.inode(), 0, 0, 1, version).content();
            if (found != null && canBeOverwritten(found)) {
                terminal.warn(WarningCode.UNKEPT_BYTES, "NoKV does not keep the bytes of imported files such as "
                        + found.location()
                        + ", and cannot read those that their source has changed; find them with nokv snapshot check, or store the bytes with nokv push");
            }
        } catch (NamespaceException e) {
            terminal.warn(WarningCode.INCOMPLETE_CHECK,
                    "cannot check " + path + " for imported files: " + e.getMessage());
        }
    }

    private static boolean canBeOverwritten(Content content) {
        return content.kind() == Content.Kind.LOCATION
                && (content.versionId().isEmpty() || content.versionId().equals("null") || content.hasMtimePin());
    }
}
