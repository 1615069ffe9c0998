package io.nokv.server.trees;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.server.backup.BackupMount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The mount into which a partial restore writes. It need not exist yet. */
public final class RestoreTarget {
    final Namespace namespace;
    final String mount;
    private final ContentOptions options;
    private final Consumer<String> warnings;
    private final Set<String> unknownUsers = new TreeSet<>();
    private boolean hasOmitted;
    private boolean isUnused;

    public RestoreTarget(Namespace namespace, String mount, Consumer<String> warnings) {
        this(namespace, mount, ContentOptions.DEFAULT, warnings);
    }

    /** Creates a target whose blob stores are accessed with {@code options}. */
    public RestoreTarget(Namespace namespace, String mount, ContentOptions options, Consumer<String> warnings) {
        this.options = options;
        this.namespace = namespace;
        this.mount = mount;
        this.warnings = warnings;
    }

    /** Opens the contents of any mount of the target database. */
    MountContents openContents(String name) {
        try {
            return MountContents.open(namespace, name, options);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Declares that the database was created for this restore. Its first mount then counts as a new one. */
    public void setUnused() {
        isUnused = true;
    }

    /** Returns the mount if it has existed before the restore. */
    Optional<Mount> find() {
        return isUnused
                ? Optional.empty()
                : namespace.mounts().stream().filter(other -> other.name().equals(mount)).findFirst();
    }

    /** Returns the mount, and registers it if necessary. A new mount gets the options of the original, and an existing one keeps its own. */
    Mount create(BackupMount source, boolean isWhole) {
        Mount original = source.namespace().mount(source.name());
        Optional<Mount> existing = find();
        Mount target = existing.orElseGet(() -> namespace.registerMount(mount));
        for (MountOption option : MountOption.values()) {
            if (target.has(option) == original.has(option) || (existing.isPresent() && !isWhole)) {
                continue;
            }
            String setting = "the option " + option.label() + " = " + original.has(option);
            if (existing.isPresent()) {
                leftBehind(setting, "mount " + mount + " keeps its own, which nokv mount set-storage changes");
                continue;
            }
            try {
                target = namespace.contents().setOption(mount, option, original.has(option));
            } catch (NamespaceException e) {
                if (e.reason() != Reason.UNSUPPORTED) {
                    throw e;
                }
                leftBehind(setting, String.valueOf(e.getMessage()));
            }
        }
        return target;
    }

    /** Returns whether the caller is a superuser, who alone may run the steps of a restore. */
    boolean mayChooseCreators() {
        try {
            namespace.restoreMount(mount, new MountRestore.Describe(""));
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            return false;
        }
    }

    /** Runs a step, and returns the number in its result. */
    long send(MountRestore step) {
        MountRestore.Result result = namespace.restoreMount(mount, step);
        unknownUsers.addAll(result.names());
        return result.number();
    }

    void send(TableRestore step) {
        unknownUsers.addAll(namespace.restoreTables(mount, step));
    }

    void warn(String warning) {
        warnings.accept(warning);
    }

    void leftBehind(String objects, String reason) {
        hasOmitted = true;
        warn("not restored: " + objects + "; " + reason);
    }

    /** Returns whether a warning has named an object of the backup that the target does not get. */
    public boolean hasOmitted() {
        return hasOmitted;
    }

    void reportUnknownUsers() {
        if (!unknownUsers.isEmpty()) {
            hasOmitted = true;
            warn("the target database lacks the users or roles " + String.join(", ", unknownUsers)
                    + "; their privileges were not restored, and their tables and views have no owner");
        }
    }
}
