package io.nokv.sql.engine;

import io.nokv.base.port.Clock;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.dataset.VersionNames;
import io.nokv.sql.exec.VersionTime;
import io.nokv.sql.setting.SettingRegistry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The version to which the setting {@value #SETTING} pins a session. It is resolved once, so a label that moves does not move the session. */
final class SnapshotPin {
    static final String SETTING = SettingRegistry.SNAPSHOT;

    private final Supplier<SessionState> state;
    private String name = "";
    private @Nullable Long version;

    SnapshotPin(Supplier<SessionState> state) {
        this.state = state;
    }

    /** Returns whether the setting names a version. If the setting has changed, the version is resolved again. */
    boolean isSet() {
        String wanted = state.get().show(SETTING);
        if (!wanted.equals(name)) {
            name = wanted;
            version = null;
        }
        return !name.isEmpty();
    }

    /** Returns the version. Fails with NSSNF as long as the setting names none. */
    long version(LocalNamespace namespace, String mount, Clock clock) {
        if (version == null) {
            WaitFree.refuse();
            long resolved = new VersionNames(namespace, mount, state.get().zone(),
                    time -> VersionTime.versionAsOf(time, clock.wallMillis(), namespace.readVersion(), clock),
                    state.get()::warn)
                    .resolve(name, null);
            version = resolved == 0 ? namespace.readVersion() : resolved;
        }
        return version;
    }
}
