package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.trees.Node;
import io.nokv.sqlline.ControlCharacters;
import java.util.HashSet;
import java.util.Set;

/** The files of an export whose contents and attributes POSIX permissions have hidden. Not thread-safe. */
final class UnreadableFiles {
    private final Set<String> checkedMounts = new HashSet<>();
    private long count;
    private String example = "";
    private boolean mayLackBytes;

    void add(Namespace namespace, Node file) {
        if (count++ == 0) {
            example = file.mount() + ":" + NameEscapes.escape(file.path());
        }
        // An imported file has its bytes in its source, so the export of an index is still useful.
        if (file.attributes().size() > 0 && file.attributes().facts().inode() == 0 && checkedMounts.add(file.mount())) {
            mayLackBytes |= !namespace.mount(file.mount()).storage().equals(MountStorage.NONE);
        }
    }

    /** Prints the omission, if there is one, and returns the exit code. */
    int report(Terminal terminal) {
        if (count > 0) {
            String text = "the export omits the contents and user.* attributes of the files that you may not read: "
                    + count
                    + ", such as " + ControlCharacters.escape(example)
                    + "; for a complete export, log in as a user without a uid";
            if (mayLackBytes) {
                terminal.err().println("nokv: " + text);
            } else {
                terminal.warn(WarningCode.OMITTED_OBJECTS, text);
            }
        }
        return mayLackBytes ? ExitCode.FAILED : ExitCode.OK;
    }
}
