package io.nokv.sql.exec;

import java.util.Locale;

/** The ways to read the rows of a table. Each has a session setting that discourages it. */
public enum AccessPath {
    /** Reads rows by their whole key, or entries by their inodes. */
    LOOKUP("nokv.enable_lookup"),
    /** Reads a secondary index, and then the rows that it names. */
    INDEX("enable_indexscan"),
    /** Reads subtree totals or the counters of directories instead of entries. */
    TOTALS("nokv.enable_totals"),
    /** Lists the directories of a tree. */
    WALK("nokv.enable_walk"),
    /** Reads a range of keys. */
    SCAN("enable_seqscan");

    private final String setting;

    AccessPath(String setting) {
        this.setting = setting;
    }

    public boolean isEnabled(Execution x) {
        return !"off".equals(x.setting(setting));
    }

    /** Returns the name in the output of EXPLAIN. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Reports to EXPLAIN ANALYZE that the running operator starts to read in this way. */
    public void record(Execution x) {
        MeasuredOperator.record(label(), x);
    }
}
