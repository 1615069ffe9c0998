/**
 * Readers for the files that {@code nokv load} and {@code COPY} accept. {@link io.nokv.load.input.InputFile} detects compression, encoding and
 * format, and returns a {@link io.nokv.load.input.RowSource}. The readers do not interpret columns, and each belongs to one thread.
 */
package io.nokv.load.input;
