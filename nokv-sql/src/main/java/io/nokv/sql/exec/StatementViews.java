package io.nokv.sql.exec;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The views of the namespace that one execution reads: its own, and one for each other version that it names. Used by one thread. */
public final class StatementViews {
    private final LocalNamespace namespace;
    private final boolean ownsCurrent;
    private final Map<Long, NamespaceView> others = new TreeMap<>();
    /** The latest version when AS OF was first evaluated, or 0 before that. The parts of a statement share it. */
    private final AtomicLong latest;
    private final @Nullable NamespaceTxn transaction;
    private NamespaceView current;
    private long readCost;
    private long examined;
    private long cached;
    /** The last result of {@link #withoutTrash}, and its argument. */
    private @Nullable NamespaceView tables;
    private @Nullable NamespaceView tablesSource;

    /** The last result of {@link #readerOf}, and its arguments. */
    private @Nullable TableReader reader;
    private @Nullable NamespaceView readerView;
    private String readerMount = "";

    /** @param current the statement's view, which the caller closes */
    StatementViews(LocalNamespace namespace, NamespaceView current) {
        this.namespace = namespace;
        this.current = current;
        this.transaction = current instanceof NamespaceTxn txn ? txn : null;
        this.ownsCurrent = false;
        this.latest = new AtomicLong();
    }

    /** Opens a view at the version of {@code whole}, for another thread. */
    StatementViews(StatementViews whole) {
        this.namespace = whole.namespace;
        this.current = whole.open(whole.current.version());
        this.transaction = null;
        this.ownsCurrent = true;
        this.latest = whole.latest;
    }

    /** Returns the statement's own view, which includes the changes of its transaction. */
    public NamespaceView current() {
        return current;
    }

    /** Returns the transaction in which the statement runs, even while it reads a frozen view. Returns null if it has a view of its own. */
    public @Nullable NamespaceTxn transaction() {
        return transaction;
    }

    /** Returns the {@link ReadCost} of this thread's reads of permanent tables so far. */
    public long readCost() {
        return readCost;
    }

    long examined() {
        return examined;
    }

    void examine(int rows) {
        examined += rows;
        readCost += rows;
    }

    long cached() {
        return cached;
    }

    /** Counts rows of a permanent table that this thread has taken from the column cache. */
    public void addCached(int rows) {
        cached += rows;
    }

    public void addReadCost(long cost) {
        readCost += cost;
    }

    /** Switches between the statement's transaction and a frozen view of it. */
    public void readFrom(NamespaceView sameVersion) {
        current = sameVersion;
    }

    /** Returns a view at {@code version}, which is closed with the execution. */
    public NamespaceView at(long version) {
        if (version == Frame.STATEMENT_VERSION || version == current.version()) {
            return current;
        }
        return others.computeIfAbsent(version, this::open);
    }

    /** Returns the view for the snapshot argument of a function, or the statement's own if it is null. */
    public NamespaceView ofSnapshot(@Nullable Object snapshot) {
        return snapshot == null ? current : at(Values.whole(snapshot));
    }

    /**
     * Returns the view that the tables show, which omits the trash.
     *
     * @param asOf the time of FOR SYSTEM_TIME AS OF, or null for the statement's version
     */
    public NamespaceView tables(@Nullable Expr asOf, Frame frame) {
        if (asOf == null) {
            return withoutTrash(current);
        }
        Object timestamp = asOf.eval(null, frame);
        if (timestamp == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the timestamp in FOR SYSTEM_TIME AS OF must not be NULL");
        }
        return tablesAt(frame.versionAsOf(TimeValues.millis(timestamp)));
    }

    /** Returns the permanent tables of a view. Successive lookups share the reader, and thus its checks of privileges. */
    @SuppressWarnings("ReferenceEquality") // The cache is for one instance.
    public TableReader readerOf(NamespaceView view, String mount) {
        if (reader == null || readerView != view || !readerMount.equals(mount)) {
            reader = view.tables(mount);
            readerView = view;
            readerMount = mount;
        }
        return reader;
    }

    public NamespaceView tablesAt(long version) {
        return withoutTrash(at(version));
    }

    /** Returns the version that has every commit up to the end of that millisecond. */
    long versionAsOf(long millis, long nowMillis, Clock clock) {
        if (millis < 0 && -millis >= VersionTime.MIN_VERSION) {
            // FOR VERSION AS OF passes the negated version in place of a time.
            return -millis;
        }
        if (latest.get() == 0) {
            latest.compareAndSet(0, namespace.readVersion());
        }
        return VersionTime.versionAsOf(millis, nowMillis, latest.get(), clock);
    }

    @SuppressWarnings("ReferenceEquality") // The cache is for one instance.
    private NamespaceView withoutTrash(NamespaceView view) {
        if (tables == null || tablesSource != view) {
            tables = view.withoutTrash();
            tablesSource = view;
        }
        return tables;
    }

    /** Opens a further view, which shows at least the mounts and directories that the statement could read at its start. */
    private NamespaceView open(long version) {
        NamespaceView further = namespace.view(version);
        try {
            current.requireReadAccess();
            return further;
        } catch (RuntimeException e) {
            further.close();
            throw e;
        }
    }

    void close() {
        others.values().forEach(NamespaceView::close);
        others.clear();
        if (ownsCurrent) {
            current.close();
        }
    }
}
