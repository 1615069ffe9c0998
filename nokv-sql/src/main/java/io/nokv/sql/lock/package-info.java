/** The execution of FOR UPDATE and FOR SHARE, and the locks of plain changes. */
package io.nokv.sql.lock;
