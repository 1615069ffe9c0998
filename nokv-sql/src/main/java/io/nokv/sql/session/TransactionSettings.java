package io.nokv.sql.session;

import io.nokv.base.port.Clock;
import io.nokv.sql.api.SessionState;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.setting.SettingRules;
import io.nokv.sql.setting.Settings;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The settings of a session as they change with its transactions and savepoints, and the isolation level that follows from them. */
final class TransactionSettings implements SessionState {
    /**
     * The settings at one point of a transaction.
     *
     * @param current the values in effect
     * @param afterCommit the values without those of SET LOCAL
     */
    record Snapshot(Settings current, Settings afterCommit) {}

    /** The settings of a savepoint. Its bytes include those of earlier savepoints. */
    private record Saved(Snapshot settings, long totalBytes) {}

    private final SettingsMemory memory;
    private final Clock clock;
    /** The values that RESET restores. */
    private final Settings initial;
    private final List<Saved> savepoints = new ArrayList<>();
    private volatile Snapshot settings;
    private Snapshot atStart;
    /** The start of the transaction. Null before BEGIN and the first statement. */
    private @Nullable Long startMillis;
    private Consumer<String> notices = _ -> {};
    private BiConsumer<String, String> warnings = (_, message) -> notices.accept(message);
    /** JDBC's read-only mode. Unlike the setting, no statement can turn it off. */
    private boolean readOnlyConnection;
    /** Whether a query has fixed the modes of the transaction. */
    private boolean queried;
    /** The level that this query has fixed. */
    private Isolation fixedLevel = Isolation.READ_COMMITTED;

    TransactionSettings(Settings initial, SessionMemory memory, Clock clock) {
        this.clock = clock;
        this.initial = initial;
        this.memory = new SettingsMemory(memory, initial);
        settings = new Snapshot(initial, initial);
        atStart = settings;
    }

    void sendNoticesTo(Consumer<String> receiver) {
        notices = receiver;
    }

    /** Returns the receiver of warnings, which by default sends them as notices. */
    BiConsumer<String, String> warnings() {
        return warnings;
    }

    void sendWarningsTo(BiConsumer<String, String> receiver) {
        warnings = receiver;
    }

    @Override
    public void warn(String message) {
        if (current().sendsWarnings()) {
            warnings.accept("01000", message);
        }
    }

    @Override
    public void notice(String message) {
        if (current().sendsNotices()) {
            notices.accept(message);
        }
    }

    /** Returns the settings in effect. Callable from any thread. */
    Settings current() {
        return settings.current;
    }

    @Override
    public Map<String, String> values() {
        return settings.current.chosen();
    }

    @Override
    public ZoneId zone() {
        return settings.current.zone();
    }

    @Override
    public long lockTimeoutMillis() {
        return settings.current.lockTimeoutMillis();
    }

    @Override
    public String show(String name) {
        if (name.equals(Settings.READ_ONLY)) {
            return readOnly() ? "on" : "off";
        }
        return settings.current.get(name);
    }

    // ---- modes ------------------------------------------------------------------------------------------------

    @Override
    public boolean readOnly() {
        return readOnlyConnection || settings.current.readOnly();
    }

    boolean isReadOnlyConnection() {
        return readOnlyConnection;
    }

    void setReadOnlyConnection(boolean on) {
        readOnlyConnection = on;
    }

    /** Records the first query of the transaction. */
    void fixModes() {
        if (!queried) {
            queried = true;
            fixedLevel = settings.current.isolation();
        }
    }

    @Override
    public Isolation isolation() {
        return queried ? fixedLevel : settings.current.isolation();
    }

    /** Sets the default level outside the transaction's control. The current transaction takes it too, if that is still possible. */
    void setIsolation(String level) {
        changeEverySnapshot(values -> {
            Settings next = values.with(Settings.DEFAULT_ISOLATION, List.of(level));
            return queried ? next : next.with(Settings.ISOLATION, List.of(level));
        });
    }

    /** Sets a value that no rollback undoes. */
    void setPermanently(String name, String value) {
        UnaryOperator<Settings> change = values -> values.with(name, List.of(value));
        memory.grow(change.apply(settings.current), savepointBytes());
        changeEverySnapshot(change);
    }

    private void changeEverySnapshot(UnaryOperator<Settings> change) {
        UnaryOperator<Snapshot> changeBoth = old -> new Snapshot(change.apply(old.current),
                change.apply(old.afterCommit));
        settings = changeBoth.apply(settings);
        atStart = changeBoth.apply(atStart);
        savepoints.replaceAll(saved -> new Saved(changeBoth.apply(saved.settings), saved.totalBytes));
    }

    // ---- assignments ------------------------------------------------------------------------------------------

    @Override
    public String set(String written, @Nullable String value, boolean local) {
        String name = Settings.key(written);
        assign(new SessionCommand.Assignment(name, value == null ? List.of() : SettingRules.split(name, value)), local);
        return show(name);
    }

    void resetAll() {
        settings = new Snapshot(initial.withModesOf(settings.current), initial);
    }

    void assign(SessionCommand.Assignment assignment, boolean local) {
        String name = Settings.key(assignment.name());
        Settings next;
        if (!assignment.values().isEmpty()) {
            next = settings.current.with(name, assignment.values());
        } else if (Settings.isMode(name)) {
            throw SqlState.NOT_SUPPORTED.failure("parameter \"" + name + "\" cannot be reset");
        } else {
            next = settings.current.reset(name, initial);
        }
        memory.grow(next, savepointBytes());
        if (Settings.isMode(name)) {
            checkMode(name, next);
        }
        settings = new Snapshot(next,
                local || Settings.isMode(name) ? settings.afterCommit : settings.afterCommit.withValueOf(name, next));
    }

    /** A transaction can become read-only at any time. Other modes are fixed by its first query, and inside a subtransaction. */
    private void checkMode(String name, Settings next) {
        boolean becomesWritable = settings.current.readOnly() && !next.readOnly();
        boolean restricted = becomesWritable || name.equals(Settings.DEFERRABLE)
                || !next.get(Settings.ISOLATION).equals(settings.current.get(Settings.ISOLATION));
        if (restricted && (queried || !savepoints.isEmpty())) {
            throw SqlState.ACTIVE_TRANSACTION.failure(queried
                    ? name + " must be set before any query of the transaction"
                    : name + " cannot be set while a savepoint exists; set it at the start of the transaction");
        }
        if (becomesWritable && next.isStandby() && !readOnlyConnection) {
            throw SqlState.NOT_SUPPORTED.failure("cannot set transaction read-write mode on a read-only server");
        }
    }

    // ---- transactions -----------------------------------------------------------------------------------------

    /** Records the time of BEGIN, unless the transaction has started earlier. */
    void begin() {
        if (startMillis == null) {
            startMillis = clock.wallMillis();
        }
    }

    @Override
    public long nowMillis(long statementMillis) {
        if (startMillis == null) {
            startMillis = statementMillis;
        }
        return startMillis;
    }

    Snapshot snapshot() {
        return settings;
    }

    /** Undoes the assignments of a statement that has failed. */
    void restore(Snapshot before) {
        settings = before;
    }

    /** Undoes the assignments of the innermost subtransaction, or else of the transaction. */
    void abort() {
        settings = savepoints.isEmpty() ? atStart : savepoints.getLast().settings;
    }

    /** Returns the settings whose modes AND CHAIN passes to the next transaction. */
    Settings modesToChain(boolean commit) {
        return commit || savepoints.isEmpty() ? settings.current : savepoints.getFirst().settings.current;
    }

    /** Gives a new transaction the modes of the previous one. */
    void chain(Settings modes) {
        begin();
        settings = new Snapshot(settings.current.withModesOf(modes), settings.afterCommit);
        atStart = settings;
    }

    void endTransaction(boolean commit) {
        Settings values = commit ? settings.afterCommit : atStart.afterCommit;
        if (!settings.equals(atStart) || !settings.current.equals(values)) {
            Settings next = values.withDefaultModes();
            settings = new Snapshot(next, next);
            atStart = settings;
        }
        savepoints.clear();
        memory.endTransaction(settings.current);
        startMillis = null;
        queried = false;
    }

    // ---- savepoints -------------------------------------------------------------------------------------------

    /** Adds a savepoint, and charges its memory. */
    void savepoint(String name) {
        long bytes = savepointBytes() + SettingsMemory.ofSavepoint(name, settings.current,
                !savepoints.isEmpty() && savepoints.getLast().settings.equals(settings));
        memory.grow(settings.current, bytes);
        savepoints.add(new Saved(settings, bytes));
    }

    private long savepointBytes() {
        return savepoints.isEmpty() ? 0 : savepoints.getLast().totalBytes;
    }

    /** Removes the savepoint at an index, and all later ones. */
    void release(int index) {
        Settings outer = savepoints.get(index).settings.current;
        settings = new Snapshot(settings.current.withModesOf(outer), settings.afterCommit);
        savepoints.subList(index, savepoints.size()).clear();
    }

    void rollbackTo(int index) {
        savepoints.subList(index + 1, savepoints.size()).clear();
        settings = savepoints.get(index).settings;
    }
}
