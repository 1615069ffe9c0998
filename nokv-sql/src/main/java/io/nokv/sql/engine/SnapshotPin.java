package io.nokv.sql.engine;

import io.nokv.base.port.Clock;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.dataset.VersionNames;
import io.nokv.sql.exec.VersionTime;
import io.nokv.sql.setting.SettingRegistry;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The version to which the setting {@value #SETTING} pins a session. It is resolved once, so a label that moves does not move the session. */
final class SnapshotPin {
    static final String SETTING = SettingRegistry.SNAPSHOT;

    private String name = "";
    private @Nullable Long version;

    void set(Map<String, String> settings) {
        String wanted = settings.getOrDefault(SETTING, "");
        if (!wanted.equals(name)) {
            name = wanted;
            version = null;
        }
    }

    boolean isSet() {
        return !name.isEmpty();
    }

    /** Returns the version. Fails with NSSNF as long as the setting names none. */
    long version(LocalNamespace namespace, SqlEngine.SessionOptions options, Clock clock) {
        if (version == null) {
            WaitFree.refuse();
            long resolved = new VersionNames(namespace, options.mount(), options.zone(),
                    time -> VersionTime.versionAsOf(time, clock.wallMillis(), namespace.readVersion()))
                    .resolve(name, null);
            version = resolved == 0 ? namespace.readVersion() : resolved;
        }
        return version;
    }
}
