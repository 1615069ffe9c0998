package io.nokv.jdbc;

/** A statement that distinguishes the default fetch size from one that the application has chosen. */
interface FetchSize {
    /** Returns whether the server chooses the number of rows in each response. */
    boolean hasDefaultFetchSize();
}
