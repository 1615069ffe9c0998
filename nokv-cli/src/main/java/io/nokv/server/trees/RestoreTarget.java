package io.nokv.server.trees;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.TableRestore;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The mount into which a partial restore writes. It need not exist yet. */
public final class RestoreTarget {
    final Namespace namespace;
    final String mount;
    private final Consumer<String> warnings;
    private final Set<String> unknownUsers = new TreeSet<>();

    public RestoreTarget(Namespace namespace, String mount, Consumer<String> warnings) {
        this.namespace = namespace;
        this.mount = mount;
        this.warnings = warnings;
    }

    Optional<Mount> find() {
        return namespace.mounts().stream().filter(other -> other.name().equals(mount)).findFirst();
    }

    /** Returns the mount, and registers it if necessary. */
    Mount create() {
        return find().orElseGet(() -> namespace.registerMount(mount));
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
        warn("not restored: " + objects + "; " + reason);
    }

    void reportUnknownUsers() {
        if (!unknownUsers.isEmpty()) {
            warn("the target database lacks the users or roles " + String.join(", ", unknownUsers)
                    + "; their privileges were not restored, and their tables and views have no owner");
        }
    }
}
