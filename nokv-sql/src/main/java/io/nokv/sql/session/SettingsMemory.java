package io.nokv.sql.session;

import io.nokv.sql.expr.Values;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.setting.Settings;

/** The memory of a session's settings and savepoints. Each savepoint keeps the settings that were in effect. Not thread-safe. */
final class SettingsMemory {
    private static final int SAVEPOINT_BYTES = 100;
    private static final int SETTING_BYTES = 40;

    private final SessionMemory.Charge charge;
    /** The settings that were charged last. */
    private Settings charged;
    private long settingsBytes;

    SettingsMemory(SessionMemory memory, Settings initial) {
        this.charge = memory.newCharge();
        this.charged = initial;
    }

    /** Returns the size of a savepoint, including its settings if the previous savepoint has other ones. */
    static long ofSavepoint(String name, Settings settings, boolean sharesSettings) {
        return SAVEPOINT_BYTES + Values.weight(name) + (sharesSettings ? 0 : weight(settings));
    }

    private static long weight(Settings settings) {
        long bytes = 0;
        for (String value : settings.chosen().values()) {
            bytes += SETTING_BYTES + Values.weightIfLarge(value);
        }
        return bytes;
    }

    /** Charges settings and savepoints that are about to take effect. */
    void grow(Settings settings, long savepointBytes) {
        long bytes = Math.max(settingsBytes, settings.equals(charged) ? 0 : weight(settings));
        charge.set(bytes + savepointBytes);
        settingsBytes = bytes;
        charged = settings;
    }

    /** Releases all but the settings that remain after a transaction. */
    void endTransaction(Settings remaining) {
        if (settingsBytes > 0 && !remaining.equals(charged)) {
            settingsBytes = Math.min(settingsBytes, weight(remaining));
            charged = remaining;
        }
        charge.set(settingsBytes);
    }
}
