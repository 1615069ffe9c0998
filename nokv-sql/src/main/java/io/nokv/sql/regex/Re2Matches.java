package io.nokv.sql.regex;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import org.jspecify.annotations.Nullable;

/** The matches by RE2's rules, which the dialect nokv has. */
public record Re2Matches(Matcher matcher, String text) implements Matches {
    /** A search that visits at most this many states reads the String itself, in which RE2/J finds a literal faster. */
    private static final int MAX_UNCHECKED_STATES = 1 << 14;

    public static Matches of(Pattern pattern, String text, Runnable tick) {
        int states = pattern.programSize();
        boolean isShort = (long) states * text.length() <= MAX_UNCHECKED_STATES;
        return new Re2Matches(pattern.matcher(isShort ? text : new TickingText(text, states, tick)), text);
    }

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
