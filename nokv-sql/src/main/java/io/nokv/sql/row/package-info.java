/** Comparisons of rows, such as {@code (parent, name) > (?, ?)} and {@code (parent, name) IN ((?, ?), (?, ?))}. */
package io.nokv.sql.row;
