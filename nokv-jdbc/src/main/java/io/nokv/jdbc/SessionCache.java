package io.nokv.jdbc;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.calcite.avatica.Meta;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session as of the server's last response, and the calls that are deferred to the next request. Only a call that cannot fail and has no
 * effect on other sessions is deferred. Nothing is cached during a request, or for an embedded database. Thread-safe.
 */
final class SessionCache {
    static final String REQUEST_HEADER = "X-Nokv-Deferred";

    private static final int MAX_TEXTS = 256;
    private static final int MAX_TEXT_CHARS = 16 << 10;
    /** Proxies limit the size of a header. */
    private static final int MAX_DEFERRED_CLOSES = 64;
    /** Counts the responses to any connection of this JVM that reported a changed definition. */
    private static final AtomicLong DEFINITION_CHANGES = new AtomicLong();

    /** The texts that the server has prepared without an error, in the order of their use. */
    private final Map<String, Meta.Signature> signatures = new LinkedHashMap<>(16, 0.75f, true);
    private final List<Integer> closedStatements = new ArrayList<>();
    private long definitionChanges;
    private boolean isKnown;
    /** Whether any response has reported the state. */
    private boolean isReported;
    private long requestNanos;
    private long validNanos;
    private boolean autoCommit;
    private boolean readOnly;
    private boolean isIdle;
    private boolean hasNewModes;
    /** Lets the server skip deferred calls that it has applied, but whose response was lost. */
    private long sequence;

    /** Starts a request, and returns the value of {@link #REQUEST_HEADER}. */
    synchronized String beginRequest() {
        isKnown = false;
        requestNanos = System.nanoTime();
        StringBuilder header = new StringBuilder().append(sequence);
        if (hasNewModes) {
            header.append(autoCommit ? " autocommit" : " manual").append(readOnly ? " read-only" : " read-write");
        }
        closedStatements.forEach(id -> header.append(' ').append(id));
        return header.toString();
    }

    /**
     * Ends a request, whether or not it had a response.
     *
     * @param state the response's report, or null. Without one, the next request repeats the deferred calls
     */
    synchronized void endRequest(@Nullable String state, boolean succeeded) {
        List<String> words = state == null ? List.of() : List.of(state.split(" ", -1));
        if (words.contains("definition")) {
            DEFINITION_CHANGES.incrementAndGet();
        }
        if (state == null || !succeeded || words.contains("command")) {
            signatures.clear();
        }
        if (state != null) {
            isKnown = true;
            isReported = true;
            validNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(words.get(0)));
            autoCommit = words.contains("autocommit");
            readOnly = words.contains("read-only");
            isIdle = words.contains("idle");
            hasNewModes = false;
            closedStatements.clear();
        }
    }

    /** Returns whether the last request may not have reached the session, because no response has reported its state. */
    synchronized boolean missedSession() {
        return isReported && !isKnown;
    }

    /** Makes all later calls reach the link, which reports that it is closed. */
    synchronized void close() {
        isKnown = false;
    }

    /** After the server's limit for idle sessions, the next call must report whether the session has ended. */
    private boolean isCurrent() {
        return isKnown && System.nanoTime() - requestNanos < validNanos;
    }

    /** Returns null if only the server knows. */
    synchronized @Nullable Boolean autoCommit() {
        return isCurrent() ? autoCommit : null;
    }

    /** Returns null if only the server knows. */
    synchronized @Nullable Boolean readOnly() {
        return isCurrent() ? readOnly : null;
    }

    /** Returns false if the caller must send the call. */
    synchronized boolean deferAutoCommit(boolean on) {
        return deferModes(on, readOnly);
    }

    /** Returns false if the caller must send the call. */
    synchronized boolean deferReadOnly(boolean on) {
        return deferModes(autoCommit, on);
    }

    private boolean deferModes(boolean newAutoCommit, boolean newReadOnly) {
        if (!isCurrent()) {
            return false;
        }
        if (newAutoCommit != autoCommit || newReadOnly != readOnly) {
            if (!isIdle) {
                return false;
            }
            autoCommit = newAutoCommit;
            readOnly = newReadOnly;
            hasNewModes = true;
            sequence++;
        }
        return true;
    }

    /** Defers closing a statement that has no result on the server. Returns false if the caller must send the call. */
    synchronized boolean deferClose(int statementId) {
        if (!isCurrent() || closedStatements.size() >= MAX_DEFERRED_CLOSES) {
            return false;
        }
        closedStatements.add(statementId);
        sequence++;
        return true;
    }

    /** Returns the signature of a text that the server has accepted since the last error, command or definition. Otherwise returns null. */
    synchronized Meta.@Nullable Signature signature(String sql) {
        long changes = DEFINITION_CHANGES.get();
        if (changes != definitionChanges) {
            definitionChanges = changes;
            signatures.clear();
        }
        return isCurrent() ? signatures.get(sql) : null;
    }

    /** Caches the result of a request to prepare a text. A call of {@link #signature} must precede that request. */
    synchronized void put(String sql, Meta.Signature signature) {
        if (isKnown && sql.length() <= MAX_TEXT_CHARS) {
            signatures.put(sql, signature);
            if (signatures.size() > MAX_TEXTS) {
                signatures.remove(signatures.keySet().iterator().next());
            }
        }
    }
}
