package io.nokv.benchmark.sql;

/** The kinds of work in {@link ToolBenchmark}, in the order in which they run. */
enum ToolWork {
    LOAD_FILES("`INSERT ... SELECT` of all files"),
    LOAD_ROWS("`INSERT ... SELECT` of as many rows"),
    NEW_SHAPES("200 joins of one file with its row, each with a new alias"),
    LOOKUPS("2,000 prepared lookups by path"),
    INSERT_FILES("A batch of new files"),
    UPSERT_FILES("A batch of upserts of files, half of them new"),
    UPDATE_FILES("A batch of updates of files"),
    INSERT_ROWS("A batch of new rows"),
    UPSERT_ROWS("A batch of upserts of rows, half of them new"),
    UPDATE_ROWS("A batch of updates of rows"),
    DELETE_FILES("One `DELETE` of a batch's files by a prefix"),
    FETCH_FILES("Fetching all files"),
    FETCH_BY_PATH("Fetching them in path order"),
    FETCH_BY_HASH("Fetching them sorted by a hash"),
    FETCH_ROWS("Fetching all rows"),
    REPORT("A report over a join of all rows with their files");

    final String label;

    ToolWork(String label) {
        this.label = label;
    }
}
