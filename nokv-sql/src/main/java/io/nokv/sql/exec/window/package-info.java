/** Window functions and their frames. */
package io.nokv.sql.exec.window;
