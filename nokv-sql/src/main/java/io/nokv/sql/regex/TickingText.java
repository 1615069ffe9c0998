package io.nokv.sql.regex;

/** A text that checks for cancellation while RE2/J reads it, because that library has no other callback. Used by one thread. */
final class TickingText implements CharSequence {
    private final String text;
    private final int statesPerCharacter;
    private final Runnable tick;
    private int statesSinceTick;

    TickingText(String text, int statesPerCharacter, Runnable tick) {
        this.text = text;
        this.statesPerCharacter = statesPerCharacter;
        this.tick = tick;
    }

    @Override
    public char charAt(int index) {
        statesSinceTick += statesPerCharacter;
        if (statesSinceTick >= Scan.STATES_PER_TICK) {
            statesSinceTick = 0;
            tick.run();
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
