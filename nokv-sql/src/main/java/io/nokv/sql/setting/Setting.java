package io.nokv.sql.setting;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a setting.
 *
 * @param label the name as SHOW spells it
 * @param initial the value in a new session
 * @param rule null if the setting is read-only
 * @param reported whether PostgreSQL's protocol notifies the client of changes
 */
public record Setting(String label, String initial, @Nullable Rule rule, boolean reported) {
    /** The check of a new value. */
    @FunctionalInterface
    public interface Rule {
        /**
         * Returns the value as SHOW prints it.
         *
         * @throws io.nokv.sql.api.SqlFailure 22023 if PostgreSQL rejects the value too, or 0A000 if only NoKV does
         */
        String canonical(String name, String text, String current);
    }

    /** Returns the name in lower case. */
    public String key() {
        return label.toLowerCase(Locale.ROOT);
    }

    Setting asReported() {
        return new Setting(label, initial, rule, true);
    }
}
