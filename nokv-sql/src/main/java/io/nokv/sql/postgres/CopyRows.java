package io.nokv.sql.postgres;

/** Takes what a client sends for COPY, in pieces of any length, and finds the rows in it. */
interface CopyRows {
    void add(byte[] data);

    /** Returns the size of the buffer for incomplete rows. */
    long bufferedBytes();

    /** Nothing more comes. */
    void end();

    /** Of the row that was begun, from 1, for messages. */
    long number();
}
