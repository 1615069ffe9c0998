package io.nokv.sql.regex;

import com.google.re2j.Matcher;
import org.jspecify.annotations.Nullable;

/** The matches by RE2's rules, which the dialect nokv has. */
public record Re2Matches(Matcher matcher, String text) implements Matches {
    @Override
    public boolean find() {
        while (matcher.find()) {
            // RE2/J finds an empty match between the halves of a surrogate pair.
            if (start() == text.length() || !Character.isLowSurrogate(text.charAt(start()))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean exists() {
        return matcher.find();
    }

    @Override
    public int start() {
        return matcher.start();
    }

    @Override
    public int end() {
        return matcher.end();
    }

    @Override
    public int groupCount() {
        return matcher.groupCount();
    }

    @Override
    public @Nullable String group(int number) {
        return matcher.group(number);
    }
}
