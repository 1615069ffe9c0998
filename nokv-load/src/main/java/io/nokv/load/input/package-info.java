/**
 * Readers for the files that {@code nokv load} and {@code COPY} accept. {@link io.nokv.load.input.InputFile} detects compression, encoding and
 * format, and returns a {@link io.nokv.load.input.RowSource}, whose rows go to {@link io.nokv.load.list}. Each reader belongs to one thread.
 *
 * <p>The output of another program is a row in one of two tables: {@code ListingFormat} for printed lines, and {@code Dialect} for the columns of
 * a CSV, JSON or Parquet file.
 */
package io.nokv.load.input;
